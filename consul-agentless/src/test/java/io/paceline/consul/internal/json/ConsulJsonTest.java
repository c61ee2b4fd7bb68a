package io.paceline.consul.internal.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import com.google.gson.stream.JsonReader;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.catalog.Weights;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.testing.Promise;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests the JSON binding rules. The http-api tests cover individual requests and compare the
 * responses with Consul's.
 */
class ConsulJsonTest {
  private static final NodeEntry NODE = NodeEntry.builder("n", "10.0.0.1", "dc1").build();

  @Test
  void an_empty_map_is_null_where_consul_has_none_and_markup_is_not_escaped() {
    assertThat(ConsulJson.write(NodeJson.of(NodeEntry.builder("<n>", "10.0.0.1", "dc1").build())))
        .isEqualTo(
            quoted(
                "{'ID':'','Node':'<n>','Address':'10.0.0.1','Datacenter':'dc1',"
                    + "'TaggedAddresses':null,'Meta':null,'CreateIndex':0,'ModifyIndex':0}"));
  }

  @Test
  void fields_that_consul_lacks_appear_only_when_set() {
    InstanceBuilder web = InstanceBuilder.of("web").port(0);
    assertThat(ConsulJson.write(ServiceJson.of(web.build())))
        .doesNotContain("Transport", "Zone", "Port");

    web.transport(Transport.UDP).zone("a");
    assertThat(ConsulJson.write(ServiceJson.of(web.build())))
        .contains(quoted("'Transport':'udp','Zone':'a','CreateIndex'"));
  }

  @Test
  void servers_get_no_field_that_they_might_reject() {
    ServiceInstance web = ServiceInstance.builder("web").port(80).zone("a").build();
    assertThat(ConsulJson.write(ServiceJson.forServers(web, Map.of("k", "v"))))
        .isEqualTo(
            quoted(
                "{'ID':'web','Service':'web','Tags':[],'Address':'','Meta':{'k':'v'},'Port':80,"
                    + "'Weights':{'Passing':1,'Warning':1}}"));
  }

  @Test
  void an_entry_is_read_as_it_was_written() {
    ServiceInstance web =
        InstanceBuilder.of("web")
            .node("n")
            .port(80)
            .tags("v2")
            .meta(Map.of("k", "v"))
            .weights(Weights.of(3, 2))
            .build();
    CheckReport check = CheckReport.builder("c", HealthStatus.WARNING).type("http").build();
    String json =
        ConsulJson.write(
            HealthEntryJson.of(ServiceEntry.of(web, NODE), List.of(CheckJson.of(web, check))));

    HealthEntryJson read =
        ConsulJson.readResponse(JsonParser.parseString(json), HealthEntryJson.class);

    assertThat(read.node().toEntry()).isEqualTo(NODE);
    assertThat(read.service().toInstance().node("n").build()).isEqualTo(web);
    assertThat(read.checks()).extracting(CheckJson::toReport).containsExactly(check);
  }

  @Test
  void in_a_response_a_wrong_type_counts_as_absent_and_an_unknown_field_is_ignored() {
    String json =
        "[{'Node':7,'Service':{'ID':'i','Tags':{},'Port':'x','Kind':'mesh','Zork':1}},null]";

    List<HealthEntryJson> read =
        ConsulJson.readResponses(JsonParser.parseString(json), HealthEntryJson.class);

    assertThat(read).extracting(entry -> entry.service().id()).containsExactly("i", "");
    assertThat(read.get(0).node().meta()).isEmpty();
    assertThat(read.get(0).service().tags()).isEmpty();
    assertThat(read.get(0).service().port()).isNull();
  }

  @Test
  void in_a_streamed_response_null_and_mistyped_fields_get_their_defaults() throws IOException {
    String json =
        "{'Node':{'Meta':{'k':null},'ModifyIndex':1.5,'CreateIndex':null},'Checks':[7],"
            + "'Service':{'Tags':['a',[]],'Zone':7,"
            + "'TaggedAddresses':{'lan':{'Port':'x'},'wan':null}}}";

    HealthEntryJson read = ConsulJson.readResponse(reader(json), HealthEntryJson.class);

    assertThat(read.node())
        .isEqualTo(new NodeJson("", "", "", "", Map.of(), Map.of("k", ""), 0, 0));
    assertThat(read.checks()).extracting(CheckJson::status).containsExactly("");
    assertThat(read.service().tags()).containsExactly("a", "");
    assertThat(read.service().zone()).isNull();
    ServiceAddressJson zero = new ServiceAddressJson("", 0);
    assertThat(read.service().taggedAddresses()).isEqualTo(Map.of("lan", zero, "wan", zero));
  }

  @Test
  void a_truncated_stream_throws_an_eof_exception() {
    assertThatThrownBy(() -> ConsulJson.readResponse(reader("{'Definition':{"), CheckJson.class))
        .isInstanceOf(EOFException.class);
  }

  @Test
  void in_a_request_a_null_among_strings_is_empty_as_in_go() {
    assertThat(request("{'NodeMeta':{'rack':null}}"))
        .isEqualTo(request("{'NodeMeta':{'rack':''}}"));
  }

  @Test
  @Promise("L7")
  void a_request_has_at_most_20_000_values_and_commas_in_a_string_are_none() {
    assertThatThrownBy(() -> request("{'Service':{'Tags':[" + "'t',".repeat(20_000) + "'t']}}"))
        .hasMessageContaining("more than 20000 values");
    assertThat(request("{'Node':'" + ",".repeat(20_001) + "'}").node()).hasSize(20_001);
  }

  @Test
  void a_rejected_request_names_the_field_as_the_client_spelled_it() {
    assertThatThrownBy(() -> request("{'service':{'enable_tag_override':1}}"))
        .hasMessage("Request decode failed: enable_tag_override must be true or false");
    assertThatThrownBy(() -> request("{'service':{'proxy':{'Mode':'direct'}}}"))
        .isInstanceOf(UnsupportedFieldException.class)
        .hasMessageStartingWith("field \"proxy\"");
  }

  private static RegisterJson request(String json) {
    return ConsulJson.readRequest(Bytes.utf8(quoted(json)), RegisterJson.class);
  }

  private static JsonReader reader(String json) {
    return new JsonReader(new StringReader(quoted(json)));
  }

  private static String quoted(String json) {
    return json.replace('\'', '"');
  }
}
