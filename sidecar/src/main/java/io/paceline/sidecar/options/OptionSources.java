package io.paceline.sidecar.options;

import com.google.gson.JsonPrimitive;
import io.paceline.catalog.HostAndPort;
import io.paceline.common.validation.DisplayText;
import io.paceline.consul.settings.ConsulAddress;
import io.paceline.settings.Setting;
import io.paceline.settings.SettingValues;
import io.paceline.settings.Settings;
import io.paceline.settings.ValueType;
import io.paceline.settings.ValueType.Shape;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Tracks the configured options and where each one came from. In order of precedence, the sources
 * are flags, environment variables, the configuration file and Consul's configuration directory.
 * Lists from different sources are not merged.
 */
public final class OptionSources {
  private enum Source {
    FLAG,
    ENVIRONMENT,
    FILE,
    CONSUL
  }

  private record Given(Setting<?> setting, List<String> texts, Source source) {}

  private final Map<Setting<?>, Given> given = new LinkedHashMap<>();
  private final ConsulSettings consul;
  private final List<String> warnings = new ArrayList<>();

  /**
   * Collects the options for a command whose flags have been parsed.
   *
   * @throws IllegalArgumentException if the file is invalid; the message gives the location of the
   *     error
   */
  OptionSources(CommandSpec command, Map<String, String> environment) {
    ConsulValues keys = new ConsulValues();
    Map<Setting<?>, List<String>> file =
        find(AgentSettings.CONFIG, command, environment, Map.of())
            .map(config -> ConfigFile.read(Path.of(config.texts().get(0)), keys))
            .orElse(Map.of());
    for (Setting<?> setting : AgentSettings.all()) {
      find(setting, command, environment, file).ifPresent(one -> given.put(setting, one));
    }
    Given directory = given.get(AgentSettings.CONSUL_CONFIG_DIR);
    if (directory != null) {
      keys.inherit(ConsulValues.read(ValueType.DIRECTORY.parse(directory.texts())));
    }
    if (!given.containsKey(Settings.CONSUL)) {
      inheritServers(environment, keys);
    }
    consul = new ConsulSettings(keys, texts());
    consul
        .texts()
        .forEach((setting, texts) -> given.put(setting, new Given(setting, texts, Source.CONSUL)));
  }

  /**
   * Reads the server address from {@code CONSUL_HTTP_ADDR}. Because the variable is often meant for
   * other programs, using it produces a warning, and it is ignored if it would disable TLS.
   */
  private void inheritServers(Map<String, String> environment, ConsulValues keys) {
    Optional<String> url = HostAgent.consulAddress(environment);
    if (url.isEmpty() || namesLocalAgent(url.get(), keys)) {
      return;
    }
    if (keys.requiresTls() && url.get().matches("(?i)http://.*")) {
      warnings.add(
          "ignoring the http:// URL in CONSUL_HTTP_ADDR, because Consul's configuration requires TLS");
      return;
    }
    given.put(Settings.CONSUL, new Given(Settings.CONSUL, List.of(url.get()), Source.ENVIRONMENT));
    warnings.add(
        "reading and registering services in the Consul cluster that CONSUL_HTTP_ADDR names;"
            + " give --consul if that is intended, and otherwise unset the variable");
  }

  /**
   * Returns warnings about environment variables that may have been intended for another program.
   */
  List<String> warnings() {
    return warnings;
  }

  /**
   * Returns whether a URL points to the local agent instead of a server, as {@code
   * CONSUL_HTTP_ADDR} usually does.
   */
  private boolean namesLocalAgent(String url, ConsulValues keys) {
    ConsulAddress address = ConsulAddress.parse(url);
    HostAndPort target = HostAndPort.of(address.host(), address.port());
    return Stream.concat(
            Stream.of(
                ":" + keys.text("ports.http").orElse("8500"),
                ":" + keys.text("ports.https").orElse("8501")),
            texts().getOrDefault(AgentSettings.HTTP, List.of()).stream())
        .anyMatch(own -> HostAgent.reaches(target, own, AgentSettings.HTTP_PORT));
  }

  ConsulSettings consul() {
    return consul;
  }

  /** Returns one YAML comment per Consul key, describing how the agent handles that key. */
  public String consulReport() {
    return consul.findings().stream()
        .map(one -> "# " + one.key() + ": " + one.use().label + ": " + one.note() + "\n")
        .collect(Collectors.joining());
  }

  /**
   * Builds the command-line flag for a setting. The flag only collects strings, so that values from
   * all sources are parsed the same way.
   */
  static OptionSpec flag(Setting<?> setting) {
    OptionSpec.Builder flag = OptionSpec.builder(setting.flag());
    if (setting.type().shape() == Shape.SWITCH) {
      return flag.type(boolean.class).build();
    }
    if (setting.type().equals(ValueType.BOOLEAN)) {
      flag.arity("0..1").fallbackValue("true");
    } else {
      flag.arity("1");
    }
    return flag.type(setting.type().isRepeatable() ? String[].class : String.class)
        .paramLabel(setting.type().label())
        .build();
  }

  private static Optional<Given> find(
      Setting<?> setting,
      CommandSpec command,
      Map<String, String> environment,
      Map<Setting<?>, List<String>> file) {
    // For a switch, picocli reports the string value "true".
    OptionSpec flag = command.findOption(setting.flag());
    List<String> flags = flag == null ? List.of() : flag.originalStringValues();
    if (!flags.isEmpty()) {
      return Optional.of(new Given(setting, List.copyOf(flags), Source.FLAG));
    }
    String variable = environment.getOrDefault(setting.variable(), "");
    return variable.isEmpty()
        ? Optional.ofNullable(file.get(setting)).map(all -> new Given(setting, all, Source.FILE))
        : Optional.of(new Given(setting, List.of(variable), Source.ENVIRONMENT));
  }

  /** Returns the raw values of the configured options. */
  Map<Setting<?>, List<String>> texts() {
    return given.values().stream().collect(Collectors.toMap(Given::setting, Given::texts));
  }

  /**
   * Parses the defaults and the given options. Error messages refer to an option by its flag name,
   * regardless of where the value came from.
   */
  void parseInto(SettingValues values) {
    AgentSettings.DEFAULTS.forEach(
        (setting, text) -> values.parse(setting, List.of(text), setting.flag()));
    for (Given one : given.values()) {
      String origin = one.source() == Source.CONSUL ? " (from Consul's configuration)" : "";
      values.parse(one.setting(), one.texts(), one.setting().flag() + origin);
    }
  }

  /**
   * Formats the options as a YAML configuration file, with a comment noting the source of each
   * value.
   */
  public String yaml(String node) {
    StringBuilder text = new StringBuilder("# node: ").append(quoted(node)).append('\n');
    for (Given one : given.values()) {
      // Print only the regular agent options, which excludes secrets.
      if (AgentSettings.all().contains(one.setting())
          && !one.setting().equals(AgentSettings.CONFIG)) {
        text.append(one.setting().name()).append(": ").append(yamlValue(one));
        text.append("  # ").append(one.source().name().toLowerCase(Locale.ROOT)).append('\n');
      }
    }
    return text.toString();
  }

  private static String yamlValue(Given one) {
    List<String> quoted =
        one.texts().stream().map(text -> quoted(text.replaceAll("(://)[^/]*@", "$1***@"))).toList();
    return switch (one.setting().type().shape()) {
      case SWITCH -> one.texts().get(0);
      case SINGLE -> quoted.get(0);
      case LIST, PAIRS -> "[" + String.join(", ", quoted) + "]";
    };
  }

  /** Quotes a value as a JSON string, which is also a YAML string. */
  private static String quoted(String value) {
    return DisplayText.json(new JsonPrimitive(value).toString());
  }
}
