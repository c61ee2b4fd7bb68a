package io.paceline.sidecar.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.dns.config.UpdateConfig;
import io.paceline.dns.config.UpdateKey;
import io.paceline.secrets.KeyFileException;
import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DnsUpdateOptionsTest {
  private static final String SECRET = "//c2VjcmV0IHNlY3JldCBzZWNyZXQh+A";
  private static final String WEB = "key web { secret \"S\"; };";

  @TempDir Path folder;

  @Test
  @Interop
  void key_of_tsig_keygen_is_bound_to_the_service_of_its_name() throws IOException {
    Process keygen = new ProcessBuilder(RealProgram.TSIG_KEYGEN.path().toString(), "web").start();
    UpdateConfig config =
        read(new String(keygen.getInputStream().readAllBytes(), StandardCharsets.UTF_8));

    assertThat(config.keys()).hasToString("[UpdateKey[name=web, services=[web]]]");
    assertThat(config.defaultLease()).contains(Duration.ofHours(2));
  }

  @Test
  void file_may_have_comments_and_several_keys_with_their_services() throws IOException {
    String text =
        """
        # the shop
        key "shop.example." { // since May
          algorithm HMAC-SHA256; secret "S"; /* services { *; };
          */ services { web; "api-*"; };
        };
        """;
    byte[] secret = Base64.getDecoder().decode(SECRET);

    assertThat(read(text + WEB).keys())
        .containsExactly(
            UpdateKey.of("shop.example", secret, List.of("web", "api-*")),
            UpdateKey.of("web", secret, List.of("web")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "S"                                        | expected 'key'
          key web { algorithm hmac-md5; };           | expected 'hmac-sha256'
          key web { "S"; };                          | expected algorithm, secret or services
          key web { secret "S" };                    | expected ';'
          key web { secret "S";                      | the file ends inside a key
          key web { secret "!"; };                   | expected a secret in base64
          key web { secret "AAAA"; };                | secret (3 bytes) must have at least 16
          key web { secret "S"; services { }; };     | services ([]) must not be empty
          key web { secret "S"; services { *b; }; }; | service (*b) must be
          """)
  void mistakes_name_the_line_and_never_the_secret(String text, String reason) {
    assertThatThrownBy(() -> read("\n" + text))
        .isInstanceOf(KeyFileException.class)
        .hasMessageContaining("line 2: " + reason)
        .hasMessageNotContaining(SECRET);
  }

  @Test
  void key_names_must_differ() {
    assertThatThrownBy(() -> read(WEB + WEB))
        .hasMessage("the DNS update keys: update key (web) must be given only once");
  }

  @Test
  void lease_can_be_changed_or_turned_off() throws IOException {
    assertThat(read(WEB, "--dns-update-lease", "5m").defaultLease())
        .contains(Duration.ofMinutes(5));
    assertThat(read(WEB, "--dns-update-lease", "0").defaultLease()).isEmpty();
    assertThatThrownBy(() -> read(WEB, "--dns-update-lease", "1ms"))
        .hasMessageContaining("1 second to 365 days");
  }

  private UpdateConfig read(String text, String... options) throws IOException {
    Path file = Files.createTempFile(folder, "update", ".key"); // mode 0600
    Files.writeString(file, text.replace("\"S\"", '"' + SECRET + '"'));
    List<String> words = new ArrayList<>(List.of(options));
    words.addAll(List.of("--dns-update-key-file", file.toString()));
    return Agents.member(String.join(" ", words)).dns().orElseThrow().updates();
  }
}
