package io.paceline.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.paceline.internal.settings.Setting;
import io.paceline.internal.settings.SettingValues;
import io.paceline.internal.settings.Settings;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Verifies that the Spring properties map onto the shared settings table. */
class MemberPropertiesTest {
  @Test
  void each_setting_is_read_from_its_property_and_from_the_agents_variable() {
    for (Setting<?> setting : MemberProperties.settings()) {
      String text = validText(setting);
      SettingValues byProperty = read(Map.of(), Map.of(setting.property(), text));
      SettingValues byVariable = read(Map.of(setting.variable(), text), Map.of());

      assertThat(MemberProperties.settings()).filteredOn(byProperty::has).containsExactly(setting);
      assertThat(MemberProperties.settings()).filteredOn(byVariable::has).containsExactly(setting);
    }
  }

  @Test
  void none_means_no_data_directory() {
    assertThat(read(Map.of(), Map.of("paceline.data-dir", "none")).get(Settings.DATA_DIR))
        .isEmpty();
  }

  private static String validText(Setting<?> setting) {
    String label = setting.type().label();
    return switch (label) {
      case "" -> "true";
      case "TIME" -> "1s";
      case "COUNT" -> "1";
      case "CIDR" -> "10.0.0.0/8";
      case "KEY=VALUE", "NAME=TIME" -> "a=1s";
      default -> label.replaceFirst("\\|.*", "");
    };
  }

  @Test
  void lists_and_maps_may_be_written_as_in_yaml() {
    SettingValues values =
        read(
            Map.of(),
            Map.of(
                "paceline.consul[0]", "c1",
                "paceline.consul[1]", "c2",
                "paceline.consul.register", false,
                "paceline.tag.role", "web",
                "paceline.tag.app.version", 2));

    assertThat(values.list(Settings.CONSUL)).containsExactly("c1", "c2");
    assertThat(values.get(Settings.CONSUL_REGISTER)).contains(false);
    assertThat(values.get(Settings.TAG)).contains(Map.of("role", "web", "app.version", "2"));
  }

  @Test
  void a_variable_replaces_the_list_of_a_file_and_keeps_the_commas_of_a_command() {
    SettingValues values =
        read(Map.of("PACELINE_JOIN", "a,exec:list 1,2"), Map.of("paceline.join[0]", "file"));

    assertThat(values.list(Settings.JOIN)).containsExactly("a", "exec:list 1,2");
  }

  @Test
  void an_invalid_value_is_reported_with_its_property() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read(Map.of(), Map.of("paceline.consul.max-stale", "soon")))
        .withMessage("paceline.consul.max-stale must be a time like 30s or 5m, not \"soon\"");
  }

  private static SettingValues read(Map<String, Object> variables, Map<String, Object> file) {
    StandardEnvironment environment = new StandardEnvironment();
    String system = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    environment
        .getPropertySources()
        .replace(system, new SystemEnvironmentPropertySource(system, variables));
    environment.getPropertySources().addLast(new MapPropertySource("file", file));
    return new MemberProperties(environment, ConfigurationPropertySources.get(environment)).read();
  }
}
