import java.io.*;
import java.lang.classfile.*;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.utils.internals.Exit;

/**
 * Runs Apache's tools one after the other in one JVM. Each line of the input is a class and its arguments, with tabs
 * between them. Each line of the output is an exit code and, in Base64, what the tool printed.
 */
public class Tools {
  /** A tool that repeats a rejected request for a minute counts as rejected after this time. */
  static final long TIMEOUT_MS = 10_000;
  /** The first run of a tool also loads its classes. */
  static final long FIRST_TIMEOUT_MS = 90_000;
  static final Set<String> loaded = new HashSet<>();
  static final ClassLoader loader = new ExitRedirectingLoader();

  static class Ended extends Error {}

  /**
   * Replaces calls of System.exit, such as those of the parser argparse4j, with calls of Kafka's
   * Exit.exit, which can be intercepted.
   */
  static class ExitRedirectingLoader extends ClassLoader {
    static final String EXIT = Exit.class.getName();

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      Class<?> known = findLoadedClass(name);
      if (known != null) return known;
      var resource = getResource(name.replace('.', '/') + ".class");
      // The JDK's classes are not in jars. Exit must be the class whose procedure `run` sets.
      if (resource == null || !resource.getProtocol().equals("jar") || name.startsWith(EXIT))
        return super.loadClass(name, resolve);
      try (var stream = resource.openStream()) {
        byte[] bytes = redirectExit(stream.readAllBytes());
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException cause) {
        throw new ClassNotFoundException(name, cause);
      }
    }

    static byte[] redirectExit(byte[] bytes) {
      ClassModel model = ClassFile.of().parse(bytes);
      var callers = ClassTransform.transformingMethodBodies(
          method -> method.code().stream()
              .flatMap(CodeModel::elementStream)
              .anyMatch(ExitRedirectingLoader::isSystemExit),
          (code, element) -> {
            if (element instanceof InvokeInstruction call && isSystemExit(call))
              code.invokestatic(ClassDesc.of(EXIT), "exit", call.typeSymbol());
            else code.with(element);
          });
      return ClassFile.of().transformClass(model, callers);
    }

    static boolean isSystemExit(CodeElement element) {
      return element instanceof InvokeInstruction call
          && call.owner().name().equalsString("java/lang/System")
          && call.name().equalsString("exit");
    }
  }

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
    Runtime.getRuntime().halt(0);
  }

  static int run(String[] words) throws InterruptedException {
    // The first code counts: some tools catch what ends them, and end again with another one.
    AtomicReference<Integer> code = new AtomicReference<>();
    Exit.setExitProcedure((status, message) -> {
      code.compareAndSet(null, status);
      throw new Ended();
    });
    Thread tool = new Thread(() -> {
      try {
        Object args = Arrays.copyOfRange(words, 1, words.length);
        loader.loadClass(words[0]).getMethod("main", String[].class).invoke(null, args);
        code.compareAndSet(null, 0);
      } catch (InvocationTargetException thrown) {
        if (code.compareAndSet(null, 1)) System.err.println(thrown.getCause());
      } catch (ReflectiveOperationException missing) {
        Runtime.getRuntime().halt(2);
      }
    });
    tool.setContextClassLoader(loader);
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
