import java.io.*;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.utils.internals.Exit;

/**
 * Runs Apache's tools one after the other in one JVM. Each line of the input is a class and its arguments, with tabs
 * between them. Each line of the output is an exit code and, in Base64, what the tool printed.
 */
@SuppressWarnings("removal")
public class Tools {
  /** A tool that repeats a rejected request for a minute counts as rejected after this time. */
  static final long TIMEOUT_MS = 10_000;
  /** The first run of a tool also loads its classes. */
  static final long FIRST_TIMEOUT_MS = 90_000;
  static final Set<String> loaded = new HashSet<>();

  static class Ended extends Error {}

  public static void main(String[] unused) throws Exception {
    PrintStream responses = System.out;
    BufferedReader questions = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    System.setIn(InputStream.nullInputStream());
    for (String line; (line = questions.readLine()) != null; ) {
      ByteArrayOutputStream printed = new ByteArrayOutputStream();
      System.setOut(new PrintStream(printed, true));
      System.setErr(System.out);
      int code = run(line.split("\t", -1));
      responses.println(code + " " + Base64.getEncoder().encodeToString(printed.toByteArray()));
    }
    System.setSecurityManager(null);
    Runtime.getRuntime().halt(0);
  }

  static int run(String[] words) throws InterruptedException {
    // The first code counts: some tools catch what ends them, and end again with another one.
    AtomicReference<Integer> code = new AtomicReference<>();
    Exit.setExitProcedure((status, message) -> {
      code.compareAndSet(null, status);
      throw new Ended();
    });
    // The parser argparse4j calls System.exit itself.
    System.setSecurityManager(new SecurityManager() {
      @Override public void checkPermission(java.security.Permission permission) {}
      @Override public void checkPermission(java.security.Permission permission, Object context) {}
      @Override public void checkExit(int status) { Exit.exit(status); }
    });
    Thread tool = new Thread(() -> {
      try {
        Object args = Arrays.copyOfRange(words, 1, words.length);
        Class.forName(words[0]).getMethod("main", String[].class).invoke(null, args);
        code.compareAndSet(null, 0);
      } catch (InvocationTargetException thrown) {
        if (code.compareAndSet(null, 1)) System.err.println(thrown.getCause());
      } catch (ReflectiveOperationException missing) {
        System.setSecurityManager(null);
        Runtime.getRuntime().halt(2);
      }
    });
    tool.start();
    tool.join(loaded.add(words[0]) ? FIRST_TIMEOUT_MS : TIMEOUT_MS);
    if (code.compareAndSet(null, 1)) System.err.println("The tool did not end.");
    while (tool.isAlive()) {
      tool.interrupt();
      tool.join(100);
    }
    return code.get();
  }
}
