package io.paceline.dns.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.testing.fakes.FakeSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class ResponseWriterTest {
  private static final int INSTANCES = 40;

  @ParameterizedTest
  @ValueSource(ints = {Type.A, Type.SRV, Type.TXT, Type.PTR})
  void answer_is_added_as_soon_as_its_last_byte_fits(int type) {
    var catalog = new FakeSource().node("n1", "10.0.0.1", Map.of());
    for (int i = 0; i < INSTANCES; i++) {
      Map<String, String> meta = Map.of("path", "x".repeat(i % 3 * 60));
      catalog.instance(
          InstanceBuilder.of("web")
              .id("i" + i)
              .node("n1")
              .address("10.0.1." + i)
              .port(80)
              .meta(meta));
    }
    var server = new WireExchange(DnsConfig.builder().build(), catalog.serviceCatalog());
    String name = (type == Type.A ? "web" : "_web._tcp") + ".service.consul";

    int first = answers(server.udp(WireExchange.query(name, type, 512)));
    int previous = first;
    for (int limit = 513; limit <= 1_232; limit++) {
      Message response = server.udp(WireExchange.query(name, type, limit));
      assertThat(response.numBytes()).isLessThanOrEqualTo(limit);
      assertThat(response.getHeader().getFlag(Flags.TC)).isEqualTo(answers(response) < INSTANCES);
      if (answers(response) != previous) {
        assertThat(answers(response)).isEqualTo(previous + 1);
        assertThat(response.numBytes()).isEqualTo(limit);
        previous++;
      }
    }
    assertThat(previous).isGreaterThan(first);
  }

  @ParameterizedTest
  @CsvSource({"9, 1, 100", "24, 1, 100", "24, 6, 100", "40, 1, 12", "40, 6, 12"})
  void addresses_fill_the_room_and_none_is_repeated_while_another_is_missing(
      int instances, int hosts, int maxAnswers) {
    var catalog = new FakeSource().node("n1", "10.0.0.1", Map.of());
    for (int i = 0; i < instances; i++) {
      catalog.instance(
          InstanceBuilder.of("web")
              .id("i" + i)
              .node("n1")
              .address("10.0.1." + i % hosts)
              .port(i + 1));
    }
    var server =
        new WireExchange(
            DnsConfig.builder().recordLimit(maxAnswers).build(), catalog.serviceCatalog());

    for (int limit = 512; limit <= 1_232; limit++) {
      Message response =
          server.udp(WireExchange.query("_web._tcp.service.consul", Type.SRV, limit));
      if (response.getHeader().getFlag(Flags.TC)) {
        continue;
      }
      List<Name> targets =
          response.getSection(Section.ANSWER).stream().map(Record::getAdditionalName).toList();
      List<Name> owners =
          response.getSection(Section.ADDITIONAL).stream()
              .filter(each -> each.getType() == Type.A)
              .map(Record::getName)
              .toList();
      int room = limit - response.numBytes();
      if (!owners.containsAll(targets)) {
        assertThat(owners).doesNotHaveDuplicates();
        assertThat(room).isLessThan(16 + "0a000100.addr.dc1.".length());
      } else if (owners.size() < targets.size()) {
        assertThat(room).isLessThan(16); // the size of a repeated A record
      }
    }
  }

  private static int answers(Message response) {
    return response.getSection(Section.ANSWER).size();
  }
}
