package io.paceline.consul.internal.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Weights;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.consul.ConsulException;
import io.paceline.consul.internal.json.ServiceJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the parsing of Consul's health responses. */
final class HealthResponseTest {
  private static List<ServiceEntry> parse(String json) throws ConsulException {
    return HealthResponse.parse(json);
  }

  @Test
  void entry_has_node_service_weights_and_checks() throws ConsulException {
    ServiceEntry entry =
        parse(
                """
                [{"Node":{"ID":"6e9b","Node":"n1","Address":"10.0.0.1","Datacenter":"dc1",
                  "TaggedAddresses":{"lan":"10.0.0.1"},"Meta":{"rack":"r1"}},
                  "Service":{"ID":"web-1","Service":"web","Tags":["v2"],"Address":"","Port":8080,
                  "Meta":{"version":"2"},"Weights":{"Passing":10,"Warning":3}},
                  "Checks":[{"CheckID":"c","Name":"n","Status":"warning","Output":"at 12:01",
                  "Type":"http","Definition":{},"ModifyIndex":33}]}]\
                """)
            .get(0);
    assertThat(entry.address()).isEqualTo("10.0.0.1");
    assertThat(entry.node().meta()).containsEntry("rack", "r1");
    assertThat(entry.instance().tags()).containsExactly("v2");
    assertThat(entry.instance().weights()).isEqualTo(Weights.of(10, 3));
    assertThat(entry.instance().health()).isEqualTo(HealthStatus.WARNING);
    assertThat(entry.instance().checks().get(0).output()).isEqualTo("at 12:01");
  }

  @Test
  void an_origin_counts_only_on_the_node_of_a_member() throws ConsulException {
    String entry =
        """
        [{"Node":{"Node":"n","Address":"a","Meta":%s},
          "Service":{"ID":"i","Service":"s","Meta":{"paceline-origin":"mdns"}}}]\
        """;
    String ofMember = "{\"agentless\":\"paceline\",\"member\":\"a\"}";

    assertThat(parse(entry.formatted(ofMember)).get(0).instance()).matches(Origin.Kind.MDNS::marks);
    assertThat(parse(entry.formatted("{}")).get(0).instance().meta()).isEmpty();
  }

  private static ServiceEntry entryWith(String fields) throws ConsulException {
    String entry =
        """
        [{"Node":{"Node":"n","Address":"a"},"Service":{"ID":"i","Service":"s",%s}}]\
        """;
    return parse(entry.formatted(fields.replace('\'', '"'))).get(0);
  }

  @Test
  void service_with_named_ports_has_its_default_port() throws ConsulException {
    String ports =
        "'Ports':[{'Name':'admin','Port':9090},{'Name':'db','Port':5432,'Default':true}]";

    assertThat(entryWith(ports).port()).isEqualTo(5432);
    assertThat(entryWith("'Port':0," + ports).port()).isEqualTo(5432);
    assertThat(entryWith("'Port':80,'Ports':null").port()).isEqualTo(80);
  }

  @Test
  void zone_comes_from_the_locality_unless_a_member_has_set_one() throws ConsulException {
    String locality = "'Locality':{'Region':'eu','Zone':'eu-1a'}";

    assertThat(entryWith(locality).instance().zone()).contains("eu-1a");
    assertThat(entryWith(locality + ",'Meta':{'paceline-zone':'b'}").instance().zone())
        .contains("b");
  }

  @Test
  void nulls_and_missing_parts_are_empty() throws ConsulException {
    ServiceEntry entry =
        parse(
                "[{\"Node\":{\"Node\":\"n\",\"Address\":\"a\"},\"Service\":{\"ID\":\"i\",\"Service\":\"s\",\"Tags\":null}}]")
            .get(0);
    assertThat(entry.instance().tags()).isEmpty();
    assertThat(entry.instance().weights()).isEqualTo(Weights.DEFAULT);
    assertThat(parse("[]")).isEmpty();
  }

  @Test
  void one_nonsensical_instance_does_not_hide_the_others() throws ConsulException {
    String bad =
        "{\"Node\":{\"Node\":\"n\",\"Address\":\"a\"},\"Service\":{\"ID\":\"i\",\"Service\":\"s\",\"Port\":70000}}";
    String good =
        "{\"Node\":{\"Node\":\"n\",\"Address\":\"a\"},\"Service\":{\"ID\":\"j\",\"Service\":\"s\",\"Weights\":{\"Passing\":-4}}}";
    List<ServiceEntry> entries = parse("[" + bad + ",7,null," + good + "]");
    assertThat(entries).hasSize(1);
    assertThat(entries.get(0).instance().weights().passing()).isZero();
  }

  @Test
  void an_invalid_address_hides_only_the_instances_that_need_it() throws ConsulException {
    List<ServiceEntry> entries =
        parse(
            """
            [{"Node":{"Node":"n","Address":"a"},"Service":{"ID":"1","Service":"s","Address":"b/x?"}},
             {"Node":{"Node":"m","Address":"a/x?"},"Service":{"ID":"2","Service":"s"}},
             {"Node":{"Node":"m","Address":"a/x?","TaggedAddresses":{"lan":"a/x?","wan":"w"}},
              "Service":{"ID":"3","Service":"s","Address":"my_host.",
               "TaggedAddresses":{"lan":{"Address":"b/x?"},"wan":{"Address":"::1"}}}}]\
            """);

    assertThat(entries).extracting(ServiceEntry::address).containsExactly("my_host.");
    assertThat(entries.get(0).instance().taggedAddresses()).containsOnlyKeys("wan");
    assertThat(entries.get(0).node().taggedAddresses()).containsOnlyKeys("wan");
    assertThat(entries.get(0).node().address()).isEmpty();
  }

  @Test
  void number_beyond_32_bits_is_too_large_and_not_absent() throws ConsulException {
    String entry =
        "[{\"Node\":{\"Node\":\"n\",\"Address\":\"a\"},\"Service\":{\"ID\":\"i\",\"Service\":\"s\",%s}}]";

    assertThat(parse(entry.formatted("\"Port\":5000000000"))).isEmpty();
    assertThat(
            parse(entry.formatted("\"Weights\":{\"Passing\":5000000000}"))
                .get(0)
                .instance()
                .weights())
        .isEqualTo(Weights.of(65_535, 1));
  }

  @Test
  void unknown_status_is_critical() throws ConsulException {
    ServiceEntry entry =
        parse(
                "[{\"Node\":{\"Node\":\"n\",\"Address\":\"a\"},\"Service\":{\"ID\":\"i\",\"Service\":\"s\"},"
                    + "\"Checks\":[{\"CheckID\":\"c\",\"Status\":\"maintenance\"}]}]")
            .get(0);
    assertThat(entry.instance().health()).isEqualTo(HealthStatus.CRITICAL);
  }

  @Test
  void response_that_is_not_a_json_array_is_an_error_and_not_an_empty_service() {
    for (String json :
        List.of("{}", "null", "", "[{", "[][]", "<html>", "\"x\"", "[".repeat(100_000))) {
      assertThatThrownBy(() -> parse(json))
          .as(json.substring(0, Math.min(9, json.length())))
          .isInstanceOf(ConsulException.class);
    }
  }

  @Test
  void plain_instance_gets_no_paceline_meta() {
    ServiceInstance plain = ServiceInstance.builder("web").port(0).meta(Map.of("a", "b")).build();
    assertThat(ServiceMeta.write(plain)).isEqualTo(Map.of("a", "b"));
  }

  @Test
  void meta_that_consul_would_refuse_is_refused_here() {
    InstanceBuilder web = InstanceBuilder.of("web").port(0);
    for (Map<String, String> meta :
        List.of(Map.of("", "c"), Map.of("k".repeat(129), ""), Map.of("k", "v".repeat(513)))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> ServiceMeta.write(web.meta(meta).build()));
    }
  }

  @Test
  void keys_that_consul_does_not_allow_are_escaped_and_restored() {
    Map<String, String> meta =
        Map.of("management.port", "1", "a_2e b$\\", "2", "größe😀", "3", "paceline-process", "4");
    InstanceBuilder web = InstanceBuilder.of("web").port(0);

    Map<String, String> stored = ServiceMeta.write(web.meta(meta).build());
    ServiceMeta.read(stored, web.meta(Map.of()));

    assertThat(stored).containsEntry("paceline-key-management_2eport", "1");
    assertThat(web.build().meta()).isEqualTo(meta);
  }

  @Test
  void escape_cannot_forge_a_key_that_consul_allows() {
    Map<String, String> stored =
        Map.of("paceline-key-paceline-origin", "mdns", "paceline-key-_61", "");
    InstanceBuilder web = InstanceBuilder.of("web").port(0);

    ServiceMeta.read(stored, web);

    assertThat(web.build().meta()).isEqualTo(stored);
  }

  @Test
  void warm_up_of_centuries_can_be_written_as_json() {
    InstanceBuilder read = InstanceBuilder.of("s").port(0).node("n");
    ServiceMeta.read(Map.of("paceline-warm-up", "PT9000000H1M2.5S"), read);
    assertThat(ServiceJson.of(read.build()).warmUp()).isEqualTo("9000000h1m2.5s");
  }

  @Test
  void paceline_meta_that_makes_no_sense_is_ignored() {
    InstanceBuilder read = InstanceBuilder.of("s").port(0).node("n");
    Map<String, String> meta = new LinkedHashMap<>();
    meta.put("paceline-warm-up", "soon");
    meta.put("paceline-draining", "-1");
    ServiceMeta.read(meta, read);
    assertThat(read.build()).isEqualTo(InstanceBuilder.of("s").port(0).node("n").build());
  }
}
