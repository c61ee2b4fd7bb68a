package io.paceline.sidecar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsCommandTest {
  @TempDir Path directory;

  private final StringWriter out = new StringWriter();

  @Test
  void renewal_replaces_the_certificate_and_keeps_the_ca() throws IOException {
    assertThat(tls("paris")).isZero();
    String ca = read("ca.pem");
    String first = read("paris-gateway.pem");

    assertThat(tls("paris berlin --days 99999")).isZero();

    assertThat(read("ca.pem")).isEqualTo(ca);
    assertThat(read("paris-gateway.pem")).isNotEqualTo(first);
    assertThat(out.toString().lines().filter(line -> line.contains("until")))
        .extracting(line -> line.substring(line.indexOf("until")))
        .as("the CA's date, and that of both renewed certificates, are equal")
        .satisfies(dates -> assertThat(dates.subList(2, 4)).allMatch(dates.get(0)::equals));
    String validate =
        "validate --dc berlin --wan-datacenters paris"
            + " --wan-verify-names --wan-ca-file %1$s/ca.pem"
            + " --wan-cert-file %1$s/berlin-gateway.pem --wan-key-file %1$s/berlin-gateway.key";
    assertThat(run(validate.formatted(directory))).as("%s", out).isZero();
  }

  @Test
  void ca_without_its_key_is_not_replaced() throws IOException {
    assertThat(tls("paris")).isZero();
    String ca = read("ca.pem");
    Files.delete(directory.resolve("ca.key"));

    assertThat(tls("paris")).isEqualTo(4);
    assertThat(out.toString()).contains("ca.key: it does not exist");
    assertThat(read("ca.pem")).isEqualTo(ca);
  }

  @Test
  void invalid_name_creates_nothing() {
    assertThat(tls("paris ../berlin")).isEqualTo(2);
    assertThat(directory).isEmptyDirectory();
  }

  private int tls(String words) {
    return run("tls --dir " + directory + " " + words);
  }

  private int run(String line) {
    PrintWriter writer = new PrintWriter(out);
    return PacelineCommand.commandLine().setOut(writer).setErr(writer).execute(line.split(" "));
  }

  private String read(String name) throws IOException {
    return Files.readString(directory.resolve(name));
  }
}
