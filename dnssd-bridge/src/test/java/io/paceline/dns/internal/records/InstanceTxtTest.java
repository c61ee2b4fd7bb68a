package io.paceline.dns.internal.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.paceline.catalog.Bytes;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests how the TXT record of a device becomes metadata. {@code ServiceTxtTest} tests the reverse.
 */
class InstanceTxtTest {
  @Test
  void pairs_keep_their_order_and_the_first_of_equal_keys_wins() {
    assertThat(parse("\6rp=a=b", "\5Color", "\4RP=c", "\4n=\303\251"))
        .containsExactly(entry("rp", "a=b"), entry("Color", ""), entry("n", "é"));
  }

  @Test
  void strings_without_a_key_or_with_binary_or_truncated_data_are_ignored() {
    assertThat(parse("\0", "\2=x", "\3\t=x", "\3b=\377", "\3a=1", "\7c=1")).containsOnlyKeys("a");
  }

  @Test
  void device_cannot_set_the_keys_that_control_paceline() {
    assertThat(parse("\23paceline-origin=pod", "\14dnssd-name=x", "\3a=1")).containsOnlyKeys("a");
  }

  /** Parses strings that have one character per byte, and begin with their length. */
  private static Map<String, String> parse(String... strings) {
    return InstanceTxt.parse(Bytes.wrap(String.join("", strings).getBytes(ISO_8859_1)));
  }
}
