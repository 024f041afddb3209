import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/** Prints, for each line of rules and each certificate, Kafka's principal in hexadecimal, or a dash if no rule matches. */
public class Principals {
  public static void main(String[] args) throws Exception {
    var certificates = CertificateFactory.getInstance("X.509").generateCertificates(Files.newInputStream(Path.of(args[1])));
    for (String rules : Files.readAllLines(Path.of(args[0]))) {
      var mapper = SslPrincipalMapper.fromRules(rules);
      for (var certificate : certificates) {
        try {
          String name = mapper.getName(((X509Certificate) certificate).getSubjectX500Principal().getName());
          System.out.println(HexFormat.of().formatHex(("User:" + name).getBytes(StandardCharsets.UTF_8)));
        } catch (java.io.IOException noRule) {
          System.out.println("-");
        }
      }
    }
  }
}
