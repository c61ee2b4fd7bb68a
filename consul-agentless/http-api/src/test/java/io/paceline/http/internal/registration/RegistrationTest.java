package io.paceline.http.internal.registration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.catalog.Weights;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.ServiceDefinitionJson;
import io.paceline.http.internal.checks.CheckTargets;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.testing.RandomSeed;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RegistrationTest {
  @Test
  void every_field_arrives() {
    ServiceInstance instance =
        read(
            "{'ID':'web-1','Name':'web','Tags':['a','b'],'Address':'10.0.0.5','Port':8080,"
                + "'Meta':{'k':'v'},'Weights':{'Passing':5,'Warning':2},"
                + "'Transport':'udp'}");
    assertThat(instance.id()).isEqualTo("web-1");
    assertThat(instance.service()).isEqualTo("web");
    assertThat(instance.tags()).containsExactly("a", "b");
    assertThat(instance.address()).hasValue("10.0.0.5");
    assertThat(instance.port()).isEqualTo(8080);
    assertThat(instance.meta()).isEqualTo(Map.of("k", "v"));
    assertThat(instance.weights()).isEqualTo(Weights.of(5, 2));
    assertThat(instance.transport()).isEqualTo(Transport.UDP);
  }

  @Test
  void selection_preferences_are_parsed() {
    long before = System.currentTimeMillis();
    ServiceInstance instance = read("{'Name':'web','Zone':'eu-1a','WarmUp':'1m30s','Drain':'30s'}");
    assertThat(instance.zone()).hasValue("eu-1a");
    assertThat(instance.warmUp()).isEqualTo(Duration.ofSeconds(90));
    assertThat(instance.drainingUntil().orElseThrow().toEpochMilli())
        .isBetween(before + 30_000, System.currentTimeMillis() + 30_000);
    assertThatThrownBy(() -> read("{'Name':'web','Drain':'soon'}"))
        .hasMessage("Drain must be a time such as 30s, not \"soon\"");
  }

  @Test
  void names_of_fields_are_read_in_any_letter_case_as_in_consul() {
    assertThat(read("{'name':'web','PORT':1}").port()).isEqualTo(1);
  }

  @Test
  void id_defaults_to_the_name_and_the_node_stays_open() {
    assertThat(read("{'Name':'web'}").id()).isEqualTo("web");
    assertThat(read("{'Name':'web','ID':''}").id()).isEqualTo("web");
    assertThat(read("{'Name':'web'}").node()).isEmpty();
  }

  @Test
  void null_means_the_default() {
    assertThat(read("{'Name':'web','Tags':null,'Meta':null,'Check':null}").tags()).isEmpty();
  }

  @Test
  void empty_unsupported_fields_are_accepted() {
    assertThat(read("{'Name':'web','Check':{},'Checks':[],'Kind':'','Connect':{}}").service())
        .isEqualTo("web");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'Name':'web','SocketPath':'/run/web.sock'}",
        "{'Name':'web','Connect':{'SidecarService':{}}}",
        "{'Name':'web','Namespace':'team'}",
        "{'Name':'web','Kind':'connect-proxy'}",
        "{'Name':'web','Connect':{'Native':true}}"
      })
  void unsupported_fields_are_rejected_not_ignored(String json) {
    assertProblem(json, 501, "is not supported: ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {}                                    | Missing service name
          {'Name':''}                           | Missing service name
          {'Name':'x','Zork':1}                 | unknown field "Zork"
          {'Name':'x','Weights':{'Passing':-1}} | Passing must be greater than 0
          {'Name':'x','Weights':{'Zork':1}}     | unknown field "Zork"
          {'Name':'x','Address':'0.0.0.0'}      | Invalid service address
          {'Name':'x','Address':'::'}           | Invalid service address
          {'Name':'x','Port':'80'}              | Port must be a number
          {'Name':'x','Port':1.5}               | Port must be a 32-bit integer
          {'Name':'x','Port':99999999999}       | Port must be a 32-bit integer
          {'Name':'x','Port':1e999999999}       | Port must be a 32-bit integer
          {'Name':1}                            | Name must be a string
          {'Name':'x','Tags':'a'}               | Tags must be an array
          {'Name':'x','Tags':[1]}               | Tags must be a string
          {'Name':'x','Meta':[]}                | Meta must be an object
          {'Name':'x','Transport':'sctp'}       | Transport must be tcp or udp
          {"Name":                              | unexpected EOF
          {'Name':'x'} {}                       | malformed JSON
          {Name:'x'}                            | malformed JSON
          [1]                                   | must be an object
          nope                                  | malformed JSON
          """)
  void hostile_or_mistaken_json_is_400_with_the_reason(String json, String reason) {
    assertProblem(json, 400, reason);
  }

  @Test
  void an_empty_body_is_rejected_with_400_eof() {
    assertProblem("", 400, "EOF");
  }

  @Test
  void deep_nesting_is_rejected() {
    assertProblem("{'Meta':" + "[".repeat(10_000), 400, "more than 32 levels deep");
  }

  @Test
  void values_out_of_range_name_the_rule() {
    assertThatThrownBy(() -> read("{'Name':'x','Port':70000}"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("port (70000) must be 0 to 65535");
    assertThatThrownBy(() -> read("{'Name':'x','Transport':'sctp'}"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("must be tcp or udp");
  }

  @Test
  void corrupted_input_is_parsed_or_rejected() {
    long seed = RandomSeed.next();
    Random random = new Random(seed);
    String good = "{'Name':'web','Tags':['a'],'Meta':{'k':'v'},'Port':80,'Weights':{'Passing':1}}";
    for (int i = 0; i < 20_000; i++) {
      StringBuilder json = new StringBuilder(good.replace('\'', '"'));
      for (int hits = random.nextInt(4); hits >= 0; hits--) {
        json.setCharAt(random.nextInt(json.length()), (char) random.nextInt(0x80));
      }
      json.setLength(random.nextInt(json.length() + 1));
      try {
        Registration.of(
            ConsulJson.readRequest(Bytes.utf8(json.toString()), ServiceDefinitionJson.class),
            CheckTargets.THIS_HOST);
      } catch (HttpProblem | IllegalArgumentException expected) {
        // rejection is a valid outcome
      } catch (RuntimeException e) {
        throw new AssertionError("seed " + seed + ", body " + json, e);
      }
    }
  }

  private static void assertProblem(String json, int status, String reason) {
    HttpReply reply = Rejections.of(() -> read(json));
    assertThat(reply.status()).isEqualTo(status);
    assertThat(reply.body().utf8()).contains(reason);
  }

  private static ServiceInstance read(String json) {
    return Registration.of(
            ConsulJson.readRequest(
                Bytes.utf8(json.replace('\'', '"')), ServiceDefinitionJson.class),
            CheckTargets.THIS_HOST)
        .instance();
  }
}
