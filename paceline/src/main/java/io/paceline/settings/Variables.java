package io.paceline.settings;

import io.paceline.consul.settings.ConsulToken;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads settings from environment variables. An empty variable counts as absent. */
public final class Variables {
  /**
   * The variables that belong to the launcher or the command line, and those that Kubernetes sets
   * for a Service named "paceline".
   */
  private static final Pattern OF_OTHER_PROGRAMS =
      Pattern.compile(
          "PACELINE_(JAR|JAVA|HTTP_(ADDR|CA_FILE|TOKEN_FILE)"
              + "|(\\w+_)?(SERVICE_HOST|SERVICE_PORT\\w*|PORT|PORT_\\d+_\\w+))");

  private Variables() {}

  /**
   * Reads the variables of a Java program.
   *
   * @throws IllegalArgumentException naming a variable that is invalid or is not a setting
   */
  public static void read(Map<String, String> environment, SettingValues values) {
    List<String> unknown = unknown(environment, Settings.ofLibrary());
    if (!unknown.isEmpty()) {
      throw new IllegalArgumentException(
          "the library has no setting for "
              + String.join(", ", unknown)
              + "; it may be mistyped, or an option that only the agent has");
    }
    for (Setting<?> setting : Settings.ofLibrary()) {
      nonEmpty(environment.get(setting.variable()))
          .ifPresent(text -> values.parse(setting, List.of(text), setting.variable()));
    }
    readConsulToken(environment::get, values);
  }

  /**
   * Returns the sorted names of the {@code PACELINE_*} variables that are none of these settings.
   */
  public static List<String> unknown(Map<String, String> environment, List<Setting<?>> settings) {
    SortedMap<String, String> unknown = new TreeMap<>(environment);
    unknown.values().removeIf(String::isEmpty);
    unknown.keySet().removeIf(name -> !name.startsWith("PACELINE_"));
    unknown.keySet().removeIf(OF_OTHER_PROGRAMS.asMatchPredicate());
    settings.forEach(setting -> unknown.remove(setting.variable()));
    return List.copyOf(unknown.keySet());
  }

  /** Takes the token from Consul's own variables, if there are servers and no token is given. */
  public static void readConsulToken(
      Function<String, @Nullable String> environment, SettingValues values) {
    if (!values.has(Settings.CONSUL)
        || values.has(Settings.CONSUL_TOKEN)
        || values.has(Settings.CONSUL_TOKEN_FILE)) {
      return;
    }
    Optional<String> file = nonEmpty(environment.apply("CONSUL_HTTP_TOKEN_FILE"));
    if (file.isPresent()) {
      values.set(Settings.CONSUL_TOKEN_FILE, Path.of(file.get()));
    } else {
      nonEmpty(environment.apply("CONSUL_HTTP_TOKEN"))
          .ifPresent(token -> values.set(Settings.CONSUL_TOKEN, ConsulToken.of(token)));
    }
  }

  private static Optional<String> nonEmpty(@Nullable String value) {
    return Optional.ofNullable(value).filter(text -> !text.isEmpty());
  }
}
