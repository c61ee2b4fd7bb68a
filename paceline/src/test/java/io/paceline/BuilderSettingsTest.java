package io.paceline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.paceline.consul.internal.client.ConsulToken;
import io.paceline.internal.settings.Setting;
import io.paceline.internal.settings.SettingValues;
import io.paceline.internal.settings.Settings;
import io.paceline.internal.wiring.PacelineInternals;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Verifies that the builder maps onto the shared settings table. */
class BuilderSettingsTest {
  private static final List<Setting<?>> SETTINGS =
      Stream.concat(Settings.ofLibrary().stream(), Settings.secrets().stream()).toList();

  private static final Map<Class<?>, Object> ARGUMENTS =
      Map.of(
          String.class,
          "x",
          boolean.class,
          true,
          int.class,
          1,
          Path.class,
          Path.of("x"),
          Duration.class,
          Duration.ofSeconds(1));

  private final SettingValues values = new SettingValues(Setting::method);

  @Test
  void each_setting_has_a_method_of_its_name_that_sets_only_it() throws Exception {
    for (Setting<?> setting : SETTINGS) {
      List<Method> methods =
          Stream.of(Paceline.Builder.class.getMethods())
              .filter(method -> method.getName().equals(setting.method()))
              .toList();
      assertThat(methods).as("Paceline.Builder.%s", setting.method()).isNotEmpty();
      for (Method method : methods) {
        SettingValues given = new SettingValues(Setting::method);
        method.invoke(
            PacelineInternals.builder(given),
            Stream.of(method.getParameterTypes()).map(BuilderSettingsTest::argument).toArray());
        assertThat(SETTINGS).filteredOn(given::has).containsExactly(setting);
      }
    }
  }

  private static Object argument(Class<?> type) {
    if (type.isArray()) {
      Object array = Array.newInstance(type.getComponentType(), 1);
      Array.set(array, 0, argument(type.getComponentType()));
      return array;
    }
    return type.isEnum() ? type.getEnumConstants()[0] : Objects.requireNonNull(ARGUMENTS.get(type));
  }

  @Test
  void the_names_of_a_setting_differ_only_in_their_spelling() {
    Setting<?> setting = Settings.DNS_NODE_TTL;
    assertThat(List.of(setting.flag(), setting.variable(), setting.property(), setting.method()))
        .containsExactly(
            "--dns-node-ttl", "PACELINE_DNS_NODE_TTL", "paceline.dns.node-ttl", "dnsNodeTtl");
  }

  @Test
  void variables_replace_earlier_calls_unless_they_are_empty() {
    PacelineInternals.builder(values)
        .node("own")
        .dc("east")
        .dnsNear(true)
        .environment(
            Map.of(
                "PACELINE_NODE", "",
                "PACELINE_DC", "west",
                "PACELINE_DNS_NEAR", "false",
                "PACELINE_JOIN", "a,exec:list --ids 1,2",
                "PACELINE_DNS_NODE_TTL", "1h30m"));

    assertThat(values.get(Settings.NODE)).contains("own");
    assertThat(values.get(Settings.DC)).contains("west");
    assertThat(values.has(Settings.DNS_NEAR)).isFalse();
    assertThat(values.list(Settings.JOIN)).containsExactly("a", "exec:list --ids 1,2");
    assertThat(values.get(Settings.DNS_NODE_TTL)).contains(Duration.ofMinutes(90));
  }

  @Test
  void consuls_own_variable_gives_the_token_only_if_there_are_servers() {
    Map<String, String> token = Map.of("CONSUL_HTTP_TOKEN", "secret");
    Paceline.Builder builder = PacelineInternals.builder(values).environment(token);
    assertThat(values.has(Settings.CONSUL_TOKEN)).isFalse();

    builder.consul("c").environment(token);
    assertThat(values.get(Settings.CONSUL_TOKEN).map(ConsulToken::secret)).contains("secret");
  }

  @Test
  void an_error_names_the_setting_as_the_program_wrote_it() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Paceline.builder().environment(Map.of("PACELINE_PROFILE", "fast")))
        .withMessage("PACELINE_PROFILE must be lan, wan or local, not \"fast\"");
    assertThatIllegalArgumentException()
        .isThrownBy(Paceline.builder().consulRegister(false)::validate)
        .withMessage("consulRegister needs consul");
    assertThatIllegalArgumentException()
        .isThrownBy(Paceline.builder().dc("a.b")::validate)
        .withMessageStartingWith("dc: ");
    assertThatIllegalArgumentException()
        .isThrownBy(Paceline.builder().key("x").keyFile(Path.of("x"))::validate)
        .withMessage("key and keyFile must not both be given");
  }

  @Test
  void an_error_names_the_variable_that_gave_the_value() {
    Paceline.Builder builder = Paceline.builder().environment(Map.of("PACELINE_DC", "a.b"));
    assertThatIllegalArgumentException()
        .isThrownBy(builder::validate)
        .withMessageStartingWith("PACELINE_DC: ");
    assertThatIllegalArgumentException()
        .isThrownBy(builder.dc("a.c")::validate)
        .withMessageStartingWith("dc: ");
  }

  @Test
  void an_error_of_the_consul_reader_names_its_variable() {
    Map<String, String> variables =
        Map.of("PACELINE_CONSUL", "127.0.0.1:8500", "PACELINE_CONSUL_MAX_STALE", "0");
    assertThatIllegalArgumentException()
        .isThrownBy(Paceline.builder().environment(variables)::validate)
        .withMessageStartingWith("PACELINE_CONSUL_MAX_STALE: ");
  }

  @Test
  void a_password_in_an_address_is_rejected_without_showing_it() {
    assertThatIllegalArgumentException()
        .isThrownBy(Paceline.builder().consul("https://user:secret@consul:8501?x")::validate)
        .withMessageStartingWith("consul: invalid URL")
        .withMessageNotContaining("secret");
  }
}
