package io.paceline.sidecar.options;

import static io.paceline.internal.settings.ValueType.ADDRESS;
import static io.paceline.internal.settings.ValueType.BOOLEAN;
import static io.paceline.internal.settings.ValueType.DIRECTORY;
import static io.paceline.internal.settings.ValueType.FILE;
import static io.paceline.internal.settings.ValueType.SWITCH;
import static io.paceline.internal.settings.ValueType.TIME;
import static io.paceline.internal.settings.ValueType.choice;
import static io.paceline.internal.settings.ValueType.list;
import static io.paceline.internal.settings.ValueType.single;
import static io.paceline.internal.settings.ValueType.text;

import ch.qos.logback.classic.Level;
import io.paceline.dns.DnsConfig;
import io.paceline.gossip.internal.host.Cidr;
import io.paceline.internal.settings.Setting;
import io.paceline.internal.settings.Settings;
import io.paceline.internal.settings.ValueType;
import io.paceline.sidecar.log.AgentLog;
import io.paceline.sidecar.log.LogFormat;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** The agent-only settings, and the agent's own defaults for the shared {@link Settings}. */
public final class AgentSettings {
  public static final int HTTP_PORT = 8500;
  static final int METRICS_PORT = 9946;
  public static final String HTTP_ADDRESS = "127.0.0.1:" + HTTP_PORT;

  /** The help sections, in display order. */
  public static final List<String> SECTIONS =
      List.of("Cluster", "DNS", "Multicast DNS", "HTTP", "Consul", "Security", "Files and logging");

  /** The secrets that the agent reads from the environment. They have no flag and no file key. */
  static final List<Setting<?>> SECRETS = List.of(Settings.KEY, Settings.CONSUL_TOKEN);

  private static final List<Setting<?>> ALL = new ArrayList<>(Settings.all());

  static final Setting<Boolean> SKIP_LEAVE_ON_INTERRUPT =
      add(
              "Cluster",
              "skip-leave-on-interrupt",
              BOOLEAN,
              "on SIGINT or SIGTERM, stop without leaving the cluster")
          .details(
              "The agent also stays registered in Consul. If the agent restarts quickly, its"
                  + " services stay in the catalog.");

  static final Setting<Boolean> LEAVE_ON_TERMINATE =
      add(
              "Cluster",
              "leave-on-terminate",
              BOOLEAN,
              "whether SIGTERM makes the agent leave the cluster")
          .details("For SIGTERM, this overrides --skip-leave-on-interrupt.")
          .byDefault("the same as SIGINT");

  static final Setting<Duration> RESTART_GRACE =
      add(
              "Cluster",
              "restart-grace",
              TIME,
              "how long peers wait for an agent that stops without leaving")
          .details(
              "The agent announces this grace period when it stops, and its peers wait that much"
                  + " longer before declaring it dead. The value must be '0s', or from '1s' to"
                  + " '1m'.")
          .byDefault("'30s' if only SIGTERM makes the agent leave, otherwise '0s'");

  public static final Setting<String> HTTP =
      add("HTTP", "http", ADDRESS, "address for the HTTP API and the status page")
          .details(
              "Any address other than loopback requires --http-tokens or --http-anonymous. On"
                  + " loopback, every client has all permissions by default: it can register services"
                  + " and stop the agent.");

  static final Setting<Path> HTTP_CERT_FILE =
      add("HTTP", "http-cert-file", FILE, "certificate chain for HTTPS, in PEM format")
          .details(
              "With this option, the --http address accepts only TLS 1.2 and 1.3. The"
                  + " agent reloads the file when it changes.");

  static final Setting<Path> HTTP_KEY_FILE =
      add("HTTP", "http-key-file", FILE, "private key for --http-cert-file, in PEM format")
          .details("Only its owner should be able to read the file.");

  public static final Setting<String> METRICS =
      add("HTTP", "metrics", ADDRESS, "second address that serves only metrics and probes")
          .details(
              "It serves '/metrics', '/healthz' and '/readyz' over plain HTTP and without a token,"
                  + " so that --http can stay on loopback. The default port is "
                  + METRICS_PORT
                  + ".");

  public static final Setting<Boolean> DIAGNOSTICS =
      add(
              "HTTP",
              "diagnostics",
              SWITCH,
              "serve thread dumps, heap histograms and flight recordings under '/debug/'")
          .details("Use this option with container images that lack the JDK tools.");

  static final Setting<Path> CONSUL_DEFAULT_TOKEN_FILE =
      add(
              "Consul",
              "consul-default-token-file",
              FILE,
              "file with the ACL token for DNS, and for HTTP requests that have no token")
          .details("Consul calls this setting 'acl.tokens.default'.")
          .byDefault("Consul's anonymous token")
          .needs(Settings.CONSUL);

  static final Setting<Path> HTTP_TOKENS =
      add(
              "Security",
              "http-tokens",
              FILE,
              "HTTP client tokens from 'paceline tokengen' (required unless --http is loopback)")
          .details(
              "Each line of the file contains the name, hash and permissions of one token."
                  + " The agent reloads the file when it changes. To serve other hosts without"
                  + " requiring tokens, use --http-anonymous instead. Tokens also need --key-file,"
                  + " because any process that can join can register a service.");

  static final Setting<String> HTTP_ANONYMOUS =
      add(
              "Security",
              "http-anonymous",
              text("PERMISSIONS"),
              "permissions granted to HTTP requests that have no token")
          .details(
              "Examples are 'read' and 'read,register:*'. Listing or changing the gossip keys"
                  + " always requires a token.")
          .byDefault("'operate', or 'none' with --http-tokens");

  static final Setting<List<Cidr>> CHECK_ALLOW =
      add(
              "Security",
              "check-allow",
              list("CIDR", ",", Cidr::parse),
              "additional address blocks that health checks may connect to")
          .byDefault("this host only");

  public static final Setting<Boolean> SCRIPT_CHECKS =
      add(
              "Security",
              "enable-local-script-checks",
              SWITCH,
              "run the script checks defined in service files")
          .details(
              "Any user who can write those files can then run programs as the agent. Script"
                  + " checks can never be registered through the HTTP API.");

  public static final Setting<Path> CONFIG =
      add(
          "Files and logging",
          "config",
          FILE,
          "YAML file with any of these options, and with services");

  public static final Setting<Path> SERVICE_DIR =
      add("Files and logging", "service-dir", DIRECTORY, "directory of service definition files")
          .details("The agent reloads the files when they change.");

  static final Setting<Level> LOG_LEVEL =
      add(
          "Files and logging",
          "log-level",
          single("trace|debug|info|warn|error", AgentSettings::level),
          "lowest level to log");

  static final Setting<LogFormat> LOG_FORMAT =
      add(
              "Files and logging",
              "log-format",
              choice(LogFormat.values()),
              "format of logs written to stderr")
          .details(
              "'json' writes one object per line, with the fields '@timestamp', '@level',"
                  + " '@module', '@message' and 'stacktrace'.");

  /** The default option values. An agent always serves DNS. */
  static final Map<Setting<?>, String> DEFAULTS =
      Map.of(
          Settings.DNS,
          "127.0.0.1:" + DnsConfig.DEFAULT_PORT,
          HTTP,
          HTTP_ADDRESS,
          SKIP_LEAVE_ON_INTERRUPT,
          "false",
          LOG_LEVEL,
          "info",
          LOG_FORMAT,
          "text");

  private AgentSettings() {}

  /** Returns all agent options, in the order in which the help lists them. */
  public static List<Setting<?>> all() {
    return ALL.stream()
        .sorted(Comparator.comparingInt(setting -> SECTIONS.indexOf(setting.section())))
        .toList();
  }

  /**
   * Returns the default value shown in the agent's help, or an empty string if the help shows none.
   */
  public static String defaultText(Setting<?> setting) {
    return setting.equals(Settings.NODE)
        ? "the host name"
        : DEFAULTS.getOrDefault(setting, setting.defaultText());
  }

  private static <T> Setting<T> add(
      String section, String name, ValueType<T> type, String summary) {
    Setting<T> setting = new Setting<>(section, name, type, summary);
    ALL.add(setting);
    return setting;
  }

  private static Level level(String text) {
    return AgentLog.level(text)
        .orElseThrow(() -> ValueType.mustBe("trace, debug, info, warn or error", text));
  }
}
