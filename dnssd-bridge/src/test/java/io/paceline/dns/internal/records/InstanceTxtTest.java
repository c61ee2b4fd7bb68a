package io.paceline.dns.internal.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.paceline.catalog.Bytes;
import io.paceline.testing.CapturedLog;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;

/**
 * Tests how the TXT record of a device becomes metadata, and the warnings about our own. {@code
 * ServiceTxtTest} tests the records that we serve.
 */
class InstanceTxtTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();

  @Test
  void each_key_that_a_record_leaves_out_gets_one_warning() {
    Map<String, String> meta = new LinkedHashMap<>();
    meta.put("仓库", "a");
    meta.put("too-long", "山".repeat(83));
    meta.put("fits", "x".repeat(250));
    meta.put("FITS", "b");
    meta.put("no-room", "c");

    for (String instance : List.of("first.", "second.")) {
      Record txt = InstanceTxt.of(Name.fromConstantString(instance), 0, meta, 260);
      assertThat(InstanceTxt.parse(Bytes.wrap(txt.rdataToWireCanonical())))
          .containsOnlyKeys("fits");
    }

    assertThat(log.text().lines().filter(line -> line.contains("TXT record of first.")))
        .satisfiesExactly(
            line -> assertThat(line).contains("printable ASCII"),
            line -> assertThat(line).contains("too-long", "254 bytes"),
            line -> assertThat(line).contains("FITS", "ignores case"),
            line -> assertThat(line).contains("no-room", "260 bytes"));
    assertThat(log.text()).doesNotContain("TXT record of second.");
  }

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
