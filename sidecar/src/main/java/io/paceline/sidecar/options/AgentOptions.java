package io.paceline.sidecar.options;

import io.paceline.AgentlessConfig;
import io.paceline.Paceline;
import io.paceline.dns.config.DnsConfig;
import io.paceline.gossip.GossipConfig;
import io.paceline.http.server.HttpSecurity;
import io.paceline.kubernetes.PodsConfig;
import io.paceline.secrets.KeyFileException;
import io.paceline.sidecar.secrets.FollowedSecrets;
import io.paceline.tls.PemTls;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.Column.Overflow;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/**
 * All options of {@code agent} and {@code validate}, with one mixin for each section of the help.
 * Its methods, and those of the mixins, read files and resolve addresses. They throw {@link
 * IllegalArgumentException} for a wrong value, {@link BindException} for an address that is missing
 * at the moment, and {@link KeyFileException} for an unusable secret. Not thread-safe.
 *
 * <p>An option's description is its only documentation: docs/reference/agent-options.md is
 * generated from it. The first element is a summary that may end in "(default: ...)". Further
 * elements are sentences for {@code --help-all} and that page. Literal text is in single quotes.
 */
@Command(
    abbreviateSynopsis = true,
    footer = {
      "",
      "Each option can also be set in the environment or in the file of --config. For",
      "example, --data-dir is PACELINE_DATA_DIR in the environment, and data-dir in the",
      "file. Flags override the environment, which overrides the file."
    })
public final class AgentOptions {
  private static final String HELP_ALL = "--help-all";
  private static final int FLAG_COLUMNS = 31;

  /** The options that {@code --help} lists. */
  private static final Set<String> COMMON =
      Set.of(
          "--node",
          "--bind",
          "--join",
          "--dns",
          "--http",
          "--consul",
          "--dc",
          "--wan-join",
          "--wan-export",
          "--wan-ca-file",
          "--wan-cert-file",
          "--wan-key-file",
          "--kubernetes-node",
          "--key-file",
          "--http-tokens",
          "--config",
          "--data-dir",
          "--service-dir",
          "--log-level");

  /** The files of tokens and keys that the options have named. */
  public final FollowedSecrets secrets = new FollowedSecrets();

  /**
   * The TLS files of {@code http}, {@code dns} and {@code consul}, once the options have read them.
   */
  public final Map<String, PemTls> certificates = new TreeMap<>();

  @Mixin(name = "Cluster")
  public final ClusterOptions cluster = new ClusterOptions();

  @Mixin(name = "DNS")
  public final DnsOptions dns = new DnsOptions(secrets, files -> certificates.put("dns", files));

  @Mixin(name = "HTTP")
  public final HttpOptions http = new HttpOptions();

  @Mixin(name = "Consul")
  public final ConsulOptions consul =
      new ConsulOptions(secrets, files -> certificates.put("consul", files));

  @Mixin(name = "Other datacenters")
  final WanOptions wan = new WanOptions();

  @Mixin(name = "Kubernetes")
  final KubernetesOptions kubernetes = new KubernetesOptions();

  @Mixin(name = "Security")
  public final SecurityOptions security = new SecurityOptions(secrets);

  @Mixin(name = "Files and logging")
  public final FileOptions files = new FileOptions();

  @Option(
      names = {"-h", "--help", HELP_ALL},
      usageHelp = true)
  boolean help;

  @Spec private CommandSpec sections = CommandSpec.create(); // replaced by picocli
  private CommandSpec command = CommandSpec.create();
  private Map<String, String> environment = Map.of();

  /** Called by picocli with the command that has these options. */
  @Spec(Spec.Target.MIXEE)
  void setCommand(CommandSpec mixee) {
    command = mixee;
    mixee.usageMessage().sectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, this::helpText);
  }

  /** Takes the options that no flag gave from the environment and the file. Call it first. */
  public OptionSources complete(Map<String, String> variables) {
    environment = variables;
    return OptionSources.apply(command, variables);
  }

  /** Gossip, DNS and Consul, ready to be started. */
  public Paceline.Builder paceline() throws IOException {
    Optional<AgentlessConfig> agentless = agentless();
    DnsConfig server = dns.config(agentless);
    Paceline.Builder paceline = Paceline.builder().dns(defaults -> server.toBuilder());
    dns.mdns.config().ifPresent(paceline::mdns);
    agentless.ifPresent(config -> paceline.consul(defaults -> config.toBuilder()));
    GossipConfig member = gossip();
    return paceline
        .name(member.name())
        .gossip(defaults -> member.toBuilder())
        .shutdownHook(false); // whether a signal makes the agent leave is an option
  }

  /** The pods to register; absent unless that is turned on. */
  public Optional<PodsConfig> pods() {
    return kubernetes.config(environment, files.dataDirectory());
  }

  Optional<AgentlessConfig> agentless() {
    return consul.config(environment);
  }

  GossipConfig gossip() throws IOException {
    InetSocketAddress bind = cluster.bind();
    GossipConfig.Builder gossip =
        cluster.gossip().bind(bind).wan(wan.config(bind.getAddress(), cluster.datacenter()));
    security.protect(gossip, bind.getAddress());
    files.dataDirectory().ifPresent(gossip::dataDirectory);
    if (consul.joinsLanPool()) {
      gossip.consulLanPool(cluster.datacenter());
    }
    return gossip.build();
  }

  /** The tokens and the certificate of the HTTP server on this address. */
  public HttpSecurity httpSecurity(InetAddress ip) throws IOException {
    HttpSecurity read = security.http(ip, http.tls());
    read.tls().ifPresent(files -> certificates.put("http", files));
    return read;
  }

  /**
   * Rejects a certificate that is not valid now, and warns of one that expires soon. Call it last.
   */
  public void checkCertificateDates() throws KeyFileException {
    Instant now = Instant.now();
    for (PemTls files :
        Stream.concat(certificates.values().stream(), wan.tls().stream()).toList()) {
      Optional<String> invalid = files.invalidDates(now);
      if (invalid.isPresent()) {
        throw new KeyFileException(invalid.get());
      }
      files.warnOfExpiry(now);
    }
  }

  private String helpText(Help help) {
    ParseResult parsed = command.commandLine().getParseResult();
    boolean all = parsed != null && parsed.originalArgs().contains(HELP_ALL);
    StringBuilder text = new StringBuilder();
    sections
        .mixins()
        .forEach(
            (title, section) ->
                text.append(help.createHeading("%n@|bold %s:|@%n", title))
                    .append(table(help, section, all)));
    return all
        ? text.toString()
        : "%s%n%s lists all options, with more details.%n".formatted(text, HELP_ALL);
  }

  private static TextTable table(Help help, CommandSpec section, boolean all) {
    int width = help.commandSpec().usageMessage().width();
    TextTable table =
        TextTable.forColumns(
            help.colorScheme(),
            new Column(FLAG_COLUMNS, 2, Overflow.SPAN),
            new Column(width - FLAG_COLUMNS, 1, Overflow.WRAP));
    table.indentWrappedLines = 0;
    for (OptionSpec option : section.options()) {
      if (all || COMMON.contains(option.longestName())) {
        String label = OptionSources.isSwitch(option) ? "" : option.paramLabel();
        String more = option.splitRegex().isEmpty() ? "" : "[,...]";
        table.addRowValues(
            help.colorScheme().optionText(option.longestName()).concat(" " + label + more),
            help.colorScheme().text(option.description()[0]));
        for (int i = 1; all && i < option.description().length; i++) {
          table.addRowValues("", option.description()[i]);
        }
      }
    }
    return table;
  }
}
