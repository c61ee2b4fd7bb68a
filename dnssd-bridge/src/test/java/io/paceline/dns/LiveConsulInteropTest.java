package io.paceline.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.testing.Interop;
import io.paceline.testing.fakes.FakeSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Message;

/**
 * Sends the recorded queries to both a live Consul server and Paceline, and compares the responses.
 */
@Interop
class LiveConsulInteropTest {
  /**
   * The fields that differ between the live server (Consul 1.14.11) and the recording (1.22.7). The
   * older version returns no error for an address of the wrong length and doesn't add its version
   * to the node metadata.
   */
  private static final Map<String, Set<String>> OF_1_14 =
      Map.of(
          "0a0000.addr.consul A", Set.of("rcode", "authority"),
          "consul.service.consul SRV", Set.of("additional"));

  @Test
  void live_consul_and_paceline_differ_only_in_the_listed_fields() throws Exception {
    FakeSource catalog = ConsulVectorCatalog.load();
    try (LiveConsul consul = new LiveConsul()) {
      consul.register(catalog);
      InstanceBuilder itself = InstanceBuilder.of("consul").port(0).node("srv1");
      catalog.instance(itself.port(consul.serverPort));
      var paceline =
          new WireExchange(DnsConfig.builder().node("srv1").build(), catalog.serviceCatalog());
      Map<String, Object> different = new LinkedHashMap<>();
      for (ConsulVector vector : ConsulVector.all()) {
        String query = vector.query();
        Map<String, Object> theirs = withoutDoubles(RecordedResponse.resolve(consul.dns, query));
        Map<String, Object> ours = withoutDoubles(RecordedResponse.resolve(paceline, query));
        for (String field : OF_1_14.getOrDefault(query, Set.of())) {
          assertThat(theirs.remove(field))
              .as("%s of %s", field, query)
              .isNotEqualTo(ours.remove(field));
        }
        theirs.keySet().removeAll(listed(query));
        ours.keySet().removeAll(listed(query));
        if (!ours.equals(theirs)) {
          different.put(query, List.of("consul", theirs, "paceline", ours));
        }
      }
      assertThat(different).isEmpty();
    }
  }

  /**
   * Removes duplicates from the additional section. Both servers duplicate addresses, and Consul
   * also duplicates TXT records.
   */
  private static Map<String, Object> withoutDoubles(Message response) {
    Map<String, Object> fields = RecordedResponse.of(response);
    fields.replaceAll((name, value) -> value instanceof List<?> all ? distinct(all) : value);
    return fields;
  }

  private static List<?> distinct(List<?> records) {
    return records.stream().distinct().toList();
  }

  private static List<String> listed(String query) {
    return ConsulDifference.all().stream()
        .filter(listed -> listed.query().equals(query))
        .map(ConsulDifference::field)
        .toList();
  }
}
