package io.paceline.http.internal.registration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.RegisteredCheck;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.consul.internal.json.CheckTypeJson;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.gossip.internal.host.Cidr;
import io.paceline.http.internal.checks.CheckTargets;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.testing.Promise;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckDefinitionsTest {
  @Test
  void every_kind_of_check_is_read() {
    assertThat(read("{'Name':'a','TTL':'15s'}").check().type()).isEqualTo("ttl");
    assertThat(read("{'Name':'a','HTTP':'http://127.0.0.1:80/h','Interval':'1s'}").check().type())
        .isEqualTo("http");
    assertThat(read("{'Name':'a','TCP':'[::1]:80','Interval':'1s'}").check().type())
        .isEqualTo("tcp");
    assertThat(
            read("{'Name':'a','GRPC':'127.0.0.1:80/shop.Orders','Interval':'1s'}").check().type())
        .isEqualTo("grpc");
  }

  @Test
  void names_of_fields_are_read_in_both_of_consuls_spellings() {
    RegisteredCheck check =
        read(
            "{'name':'n','check_id':'c','service_id':'web','ttl':'1m',"
                + "'deregister_critical_service_after':'5m','Notes':null}");
    assertThat(check.id()).isEqualTo("c");
    assertThat(check.serviceId()).isEqualTo("web");
    assertThat(check.check().isTtl()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"'', localhost", "127.0.0.2, 127.0.0.2", "::1, [::1]"})
  void a_path_is_requested_from_the_address_and_port_of_the_service(String address, String host) {
    assertThat(pathCheck(address).definition().orElseThrow())
        .containsValue("http://" + host + ":8080/q/health");
  }

  @Test
  @Promise("T8")
  void a_path_does_not_bypass_the_allowed_addresses() {
    assertThatThrownBy(() -> pathCheck("169.254.169.254")).hasMessageContaining("--check-allow");
  }

  private static HealthCheck pathCheck(String address) {
    return CheckDefinitions.ofService(
        ConsulJson.readRequest(
            JsonParser.parseString("{'HTTP':'/q/health','Interval':'1s'}").getAsJsonObject(),
            CheckTypeJson.class),
        ServiceInstance.builder("web").address(address).port(8080).build(),
        "service:web",
        CheckTargets.THIS_HOST,
        null);
  }

  @Test
  void duration_may_be_a_number_of_nanoseconds() {
    RegisteredCheck check = read("{'Name':'n','TCP':'127.0.0.1:1','Interval':10000000000}");
    assertThat(check.check().interval()).isEqualTo(Duration.ofSeconds(10));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          400 | {'TTL':'1s'}                                              | Missing check name
          400 | {'Name':'a'}                                              | TTL must be > 0
          400 | {'Name':'a','TTL':'zork'}                                 | time: invalid duration "zork"
          400 | {'Name':'a','TTL':'1s','Interval':'1s'}                   | cannot both be specified
          400 | {'Name':'a','HTTP':'http://127.0.0.1/'}                   | Interval must be > 0
          400 | {'Name':'a','TTL':'1s','Zork':1}                          | unknown field "Zork"
          400 | {'Name':'a','TTL':'1s','Status':'zork'}                   | Invalid check status: 'zork'
          400 | {'Name':'a','TCP':'127.0.0.1','Interval':'1s'}            | is not HOST:PORT
          400 | {'Name':'a','TCP':'/etc/passwd','Interval':'1s'}          | is not HOST:PORT
          400 | {'Name':'a','AliasService':'b','TTL':'1s'}                | for Alias checks
          400 | {'Name':'a','TTL':'1s','FailuresBeforeWarning':2}         | can't be higher
          501 | {'Name':'a','Args':['/bin/sh','-c','id'],'Interval':'1s'} | scripts run only from
          501 | {'Name':'a','Script':'false','Interval':'1s'}             | scripts run only from
          501 | {'Name':'a','DockerContainerID':'x','Interval':'1s'}      | for Docker, run
          501 | {'Name':'a','GRPC':'unix:///run/a.sock','Interval':'1s'}  | not a Unix socket
          403 | {'Name':'a','UDP':'10.0.0.1:53','Interval':'1s'}          | --check-allow
          403 | {'Name':'a','H2PING':'10.0.0.1:443','Interval':'1s'}      | may reach
          403 | {'Name':'a','HTTP':'http://[2001:db8::1]/','Interval':'1s'} | may reach
          403 | {'Name':'a','HTTP':'http://169.254.169.254/latest/','Interval':'1s'} | may reach
          403 | {'Name':'a','TCP':'10.0.0.1:22','Interval':'1s'}          | may reach
          403 | {'Name':'a','GRPC':'[2001:db8::1]:22','Interval':'1s'}    | may reach
          """)
  @Promise("T8")
  void rejection_names_its_reason(int status, String json, String reason) {
    HttpReply reply = Rejections.of(() -> read(json));
    assertThat(reply.status()).isEqualTo(status);
    assertThat(reply.body().utf8()).contains(reason);
  }

  @Test
  void thresholds_count_as_in_consul_and_a_short_interval_is_raised() {
    String json =
        "{'Name':'a','TCP':':80','Interval':'10ms','Status':'','SuccessBeforePassing':2,"
            + "'FailuresBeforeCritical':3}";
    assertThat(read(json).check().definition().orElseThrow())
        .containsEntry("successes", "2")
        .containsEntry("failures", "3")
        .containsEntry("interval", "PT0.1S");
  }

  @Test
  void invalid_url_is_rejected() {
    assertThatThrownBy(() -> read("{'Name':'a','HTTP':'file:///etc/passwd','Interval':'1s'}"))
        .isInstanceOf(HttpProblem.class)
        .hasMessageContaining("HTTP must begin with http:// or https://");
  }

  /** Spring Cloud applications register their externally visible address. */
  @Test
  void every_address_of_this_host_may_be_checked() throws SocketException {
    List<InetAddress> own =
        NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .filter(Inet4Address.class::isInstance)
            .toList();
    assertThat(own)
        .isNotEmpty()
        .allSatisfy(
            address ->
                read("{'Name':'a','TCP':'" + address.getHostAddress() + ":22','Interval':'1s'}"));
  }

  @Test
  @Promise("T8")
  void the_operator_configures_the_allowed_targets() {
    CheckTargets targets = CheckTargets.of(List.of(Cidr.parse("10.0.0.0/8")));
    assertThat(targets.admits(InetAddress.getLoopbackAddress())).isTrue();
    String json = "{'Name':'a','TCP':'10.0.0.1:22','Interval':'1s'}".replace('\'', '"');
    assertThat(
            CheckDefinitions.alone(
                    ConsulJson.readRequest(Bytes.utf8(json), CheckTypeJson.class), targets)
                .id())
        .isEqualTo("a");
  }

  private static RegisteredCheck read(String json) {
    Bytes body = Bytes.utf8(json.replace('\'', '"'));
    return CheckDefinitions.alone(
        ConsulJson.readRequest(body, CheckTypeJson.class), CheckTargets.THIS_HOST);
  }
}
