package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Interop;
import io.paceline.testing.MarkdownPage;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The transcript of docs/how-to/register-by-dns-update.md is what its script prints. Needs root.
 */
@Interop
class RegisterByDnsIT {
  @TempDir Path directory;

  @Test
  void service_of_nsupdate_is_found_by_dig_haproxy_and_avahi_until_its_host_stops()
      throws IOException {
    List.of(
            RealProgram.UNSHARE,
            RealProgram.IP,
            RealProgram.TSIG_KEYGEN,
            RealProgram.NSUPDATE,
            RealProgram.DIG,
            RealProgram.CURL,
            RealProgram.HAPROXY,
            RealProgram.DBUS,
            RealProgram.AVAHI,
            RealProgram.AVAHI_BROWSE)
        .forEach(RealProgram::path);
    try (Shell shell = new Shell(directory, Map.of())) {
      String transcript = shell.run("examples/register-by-dns");

      MarkdownPage guide = MarkdownPage.read("docs/how-to/register-by-dns-update.md");
      assertThat(transcript).isEqualTo(guide.block("A complete example", "console"));
    }
  }
}
