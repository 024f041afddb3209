package org.apache.kafka.streams.integration.utils;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.support.ParameterInfo;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs the variants of one test class for one group protocol, and reports events as JSON lines. The
 * arguments are the class, the protocol, and optionally the only methods to run.
 */
public final class Runner implements ExecutionCondition, TestExecutionListener {
  private static final PrintStream PARENT = System.out;
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String NOT_SELECTED = "not selected";
  private static String protocol;
  private static List<String> methods;

  public static void main(String[] arguments) {
    // Some tests print to the standard output.
    System.setOut(System.err);
    protocol = arguments[1];
    methods = List.of(arguments).subList(2, arguments.length);
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(DiscoverySelectors.selectClass(arguments[0]))
            .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
            .build();
    LauncherFactory.create().execute(request, new Runner());
    // A failed test can leave threads running.
    Runtime.getRuntime().halt(0);
  }

  static void report(Map<String, Object> event) {
    PARENT.println(JSON.valueToTree(event));
  }

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    return isSelected(context)
        ? ConditionEvaluationResult.enabled(null)
        : ConditionEvaluationResult.disabled(NOT_SELECTED);
  }

  private static boolean isSelected(ExtensionContext context) {
    var method = context.getTestMethod().orElse(null);
    if (method == null) return true;
    if (!methods.isEmpty() && !methods.contains(method.getName())) return false;
    // The tests without parameters migrate between the protocols.
    if (!method.isAnnotationPresent(ParameterizedTest.class)) return protocol.equals("streams");
    ParameterInfo variant = ParameterInfo.get(context);
    return variant == null || protocol.equals(protocolOf(variant.getArguments().toList()));
  }

  /** A variant names its protocol, or else its last flag enables the streams protocol. */
  private static String protocolOf(List<Object> arguments) {
    for (Object argument : arguments) {
      for (String name : List.of("classic", "streams"))
        if (name.equalsIgnoreCase(String.valueOf(argument))) return name;
    }
    // A CSV source provides its flags as strings.
    String last = String.valueOf(arguments.get(arguments.size() - 1));
    if (last.equals("true")) return "streams";
    if (last.equals("false")) return "classic";
    throw new IllegalArgumentException("no group protocol in " + arguments);
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    if (!reason.equals(NOT_SELECTED)) reportResult(test, "SKIPPED", reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    // A container fails if its setup or teardown does.
    if (!test.isTest() && result.getStatus() == TestExecutionResult.Status.SUCCESSFUL) return;
    StringWriter trace = new StringWriter();
    result.getThrowable().ifPresent(error -> error.printStackTrace(new PrintWriter(trace)));
    reportResult(test, result.getStatus().name(), trace.toString());
  }

  private static void reportResult(TestIdentifier test, String status, String detail) {
    String method =
        test.getSource().orElse(null) instanceof MethodSource source ? source.getMethodName() : "";
    String variant = test.getDisplayName();
    report(
        Map.of(
            "event", "result",
            "method", method,
            "variant", variant,
            "status", status,
            "detail", detail));
  }
}
