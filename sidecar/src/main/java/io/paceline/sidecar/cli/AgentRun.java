package io.paceline.sidecar.cli;

import io.paceline.catalog.ListenException;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.host.Cidr;
import io.paceline.gossip.host.DataDirectoryException;
import io.paceline.gossip.host.LocalAddress;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.node.GossipSecurity;
import io.paceline.http.checks.CheckTargets;
import io.paceline.sidecar.agent.Agent;
import io.paceline.sidecar.agent.AgentConfig;
import io.paceline.sidecar.agent.HttpSettings;
import io.paceline.sidecar.agent.NameTakenException;
import io.paceline.sidecar.agent.Profile;
import io.paceline.sidecar.agent.UnsafeBindException;
import io.paceline.sidecar.log.AgentLog;
import io.paceline.sidecar.log.LogFormat;
import io.paceline.sidecar.secrets.KeyFile;
import io.paceline.sidecar.secrets.KeyFileException;
import io.paceline.sidecar.secrets.TlsFiles;
import java.io.IOException;
import java.io.PrintStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs an agent in the foreground until it has left: by {@code paceline leave}, or by SIGTERM or
 * SIGINT, which leave gracefully too.
 */
final class AgentRun {
  static final String LOOPBACK = "127.0.0.1";
  static final int HTTP_PORT = 8500;

  /** How many seconds the JVM caches the addresses of a name, read at its first lookup. */
  private static final String NAME_CACHE_SECONDS = "sun.net.inetaddr.ttl";

  private AgentRun() {}

  /**
   * Runs the agent.
   *
   * @param flags the command-line options; the environment and the configuration file are read here
   */
  static void run(AgentArguments flags, PrintStream out) throws CommandFailure {
    LibraryDefaults.set();
    if (System.getProperty(NAME_CACHE_SECONDS) == null) {
      System.setProperty(NAME_CACHE_SECONDS, "10"); // not 30: seeds are resolved every 15 s
    }
    AgentArguments arguments = attempt(() -> Settings.of(flags, System.getenv()).arguments());
    attempt(() -> setLogging(arguments));
    ShutdownSignal signal = endBySignal(arguments);
    @Nullable Agent agent = null;
    try {
      agent = attempt(() -> Agent.start(config(arguments)));
    } finally {
      signal.onStarted(agent);
    }
    out.println(banner(agent));
    out.flush();
    try {
      agent.awaitLeft();
      if (!signal.wasReceived()) {
        agent.close();
        requireName(agent);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void requireName(Agent agent) throws CommandFailure {
    try {
      agent.requireName();
    } catch (NameTakenException e) {
      throw new CommandFailure(ExitCode.NAME_TAKEN, message(e));
    }
  }

  private static String banner(Agent agent) {
    return agent.name()
        + " is up: gossip "
        + PeerAddress.of(agent.gossipAddress())
        + ", DNS "
        + PeerAddress.of(agent.dnsAddress())
        + ", HTTP "
        + PeerAddress.of(agent.httpAddress())
        + agent.wanAddress().map(wan -> ", WAN " + PeerAddress.of(wan)).orElse("");
  }

  /** The agent's configuration, validated as far as possible without starting it. */
  static AgentConfig checked(AgentArguments arguments) throws CommandFailure {
    return attempt(
        () -> {
          setLogging(arguments);
          AgentConfig config = config(arguments);
          Agent.check(config);
          return config;
        });
  }

  /** A step that can fail with the same exceptions as an agent's start. */
  private interface Attempt<T> {
    T make() throws IOException;
  }

  private static <T> T attempt(Attempt<T> attempt) throws CommandFailure {
    try {
      return attempt.make();
    } catch (KeyFileException e) {
      throw new CommandFailure(ExitCode.BAD_KEY, message(e));
    } catch (UnsafeBindException e) {
      throw new CommandFailure(ExitCode.UNSAFE, message(e));
    } catch (ListenException e) {
      throw new CommandFailure(ExitCode.UNAVAILABLE, message(e) + " with " + option(e).flag());
    } catch (BindException e) {
      throw new CommandFailure(ExitCode.UNAVAILABLE, message(e));
    } catch (DataDirectoryException e) {
      throw new CommandFailure(
          e.isInUse() ? ExitCode.UNAVAILABLE : ExitCode.DATA_DIRECTORY, message(e));
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, message(e));
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, message(e));
    }
  }

  private static AgentOption option(ListenException failure) {
    return switch (failure.protocol()) {
      case GOSSIP -> AgentOption.BIND;
      case WAN -> AgentOption.WAN_BIND;
      case DNS -> AgentOption.DNS;
      case DNS_OVER_TLS -> AgentOption.DNS_TLS;
      case HTTP -> AgentOption.HTTP;
    };
  }

  /** Must run before any logging, because a logger keeps its initial settings. */
  private static boolean setLogging(AgentArguments arguments) {
    String level = arguments.value(AgentOption.LOG_LEVEL).orElse("info");
    String format = arguments.value(AgentOption.LOG_FORMAT).orElse("text");
    AgentLog.setStderr(
        AgentLog.level(level).orElseThrow(IllegalArgumentException::new),
        LogFormat.valueOf(format.toUpperCase(java.util.Locale.ROOT)));
    return true;
  }

  private static ShutdownSignal endBySignal(AgentArguments arguments) throws CommandFailure {
    try {
      boolean onInterrupt = !isOn(arguments, AgentOption.SKIP_LEAVE, "false");
      boolean onTerminate =
          isOn(arguments, AgentOption.LEAVE_ON_TERMINATE, Boolean.toString(onInterrupt));
      return new ShutdownSignal(onInterrupt, onTerminate);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, message(e));
    }
  }

  private static String message(Exception e) {
    return e.getMessage() == null ? e.toString() : e.getMessage();
  }

  /** Builds the configuration from the options. */
  static AgentConfig config(AgentArguments arguments) throws IOException {
    InetSocketAddress bind = address(arguments, AgentOption.BIND, GossipConfig.DEFAULT_PORT);
    return new AgentConfig(
        node(arguments),
        bind,
        arguments.has(AgentOption.ADVERTISE)
            ? Optional.of(address(arguments, AgentOption.ADVERTISE, 0)) // 0: that of --bind
            : Optional.empty(),
        network(arguments),
        AddressValue.seeds("--join", list(arguments, AgentOption.JOIN)),
        new DnsArguments(arguments).settings(),
        http(arguments),
        MdnsArguments.config(arguments),
        arguments.value(AgentOption.DATA_DIR).map(Path::of),
        arguments.value(AgentOption.SERVICE_DIR).map(Path::of),
        security(arguments),
        blocks(arguments, AgentOption.ALLOW),
        arguments.value(AgentOption.CLUSTER).orElse(""),
        Profile.parse(arguments.value(AgentOption.PROFILE).orElse("lan")),
        tags(arguments),
        arguments.value(AgentOption.DC).orElse(AgentConfig.DEFAULT_DATACENTER),
        arguments.has(AgentOption.CONSUL_LAN),
        new ConsulArguments(arguments, System::getenv).settings(),
        new WanArguments(arguments).settings(bind));
  }

  /** The interface or block that the agent follows: that of --bind, else that of --advertise. */
  private static Optional<String> network(AgentArguments arguments) throws IOException {
    for (AgentOption option : List.of(AgentOption.BIND, AgentOption.ADVERTISE)) {
      if (arguments.has(option)) {
        Optional<String> network = LocalAddress.network(arguments.value(option).orElse(LOOPBACK));
        if (network.isPresent()) {
          return network;
        }
      }
    }
    return Optional.empty();
  }

  private static String node(AgentArguments arguments) {
    return arguments.value(AgentOption.NODE).orElseGet(AgentRun::hostName);
  }

  private static HttpSettings http(AgentArguments arguments) throws IOException {
    return new HttpSettings(
        address(arguments, AgentOption.HTTP, HTTP_PORT),
        arguments.value(AgentOption.HTTP_TOKEN_FILE).map(Path::of),
        tls(arguments),
        new CheckTargets(blocks(arguments, AgentOption.CHECK_ALLOW)),
        arguments.has(AgentOption.DIAGNOSTICS));
  }

  private static Optional<TlsFiles> tls(AgentArguments arguments) {
    Optional<Path> certificate = arguments.value(AgentOption.HTTP_CERT).map(Path::of);
    Optional<Path> key = arguments.value(AgentOption.HTTP_KEY).map(Path::of);
    if (certificate.isPresent() != key.isPresent()) {
      throw new IllegalArgumentException("--http-cert and --http-key must be given together");
    }
    return certificate.map(file -> new TlsFiles(file, key.orElseThrow()));
  }

  private static GossipSecurity security(AgentArguments arguments) throws KeyFileException {
    Optional<String> keyFile = arguments.value(AgentOption.KEY_FILE);
    return new GossipSecurity(
        keyFile.isPresent() ? KeyFile.read(Path.of(keyFile.get())) : List.of(),
        isOn(arguments, AgentOption.VERIFY_INCOMING),
        isOn(arguments, AgentOption.VERIFY_OUTGOING),
        arguments.has(AgentOption.ALLOW_UNENCRYPTED));
  }

  /** A boolean option that defaults to true. */
  static boolean isOn(AgentArguments arguments, AgentOption option) {
    return isOn(arguments, option, "true");
  }

  private static boolean isOn(AgentArguments arguments, AgentOption option, String ifAbsent) {
    String value = arguments.value(option).orElse(ifAbsent);
    if (!value.equals("true") && !value.equals("false")) {
      throw new IllegalArgumentException(
          option.flag() + " must be true or false, not \"" + value + "\"");
    }
    return value.equals("true");
  }

  private static List<Cidr> blocks(AgentArguments arguments, AgentOption option) {
    try {
      return list(arguments, option).stream().map(Cidr::parse).toList();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(option.flag() + " " + e.getMessage(), e);
    }
  }

  /** An address of this host; loopback if the option is absent. */
  private static InetSocketAddress address(
      AgentArguments arguments, AgentOption option, int defaultPort) throws IOException {
    String text = arguments.value(option).orElse(LOOPBACK);
    return AddressValue.local(option.flag(), text, defaultPort);
  }

  /** The values of an option that may be repeated, and may hold several with commas. */
  static List<String> list(AgentArguments arguments, AgentOption option) {
    List<String> values = new ArrayList<>();
    for (String value : arguments.all(option)) {
      values.addAll(List.of(value.split(",", -1)));
    }
    return values;
  }

  private static Map<String, String> tags(AgentArguments arguments) {
    Map<String, String> tags = new LinkedHashMap<>();
    for (String tag : arguments.all(AgentOption.TAG)) {
      KeyValue pair = KeyValue.parse("--tag", tag);
      if (tags.put(pair.key(), pair.value()) != null) {
        throw new IllegalArgumentException("--tag " + pair.key() + " is given twice");
      }
    }
    return tags;
  }

  /** The JDK returns the name only if it resolves, so Linux is asked directly. */
  private static String hostName() {
    Path linux = Path.of("/proc/sys/kernel/hostname");
    try {
      return Files.isReadable(linux)
          ? Files.readAllLines(linux).get(0)
          : InetAddress.getLocalHost().getHostName();
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "could not resolve this host's name; name the agent with --node", e);
    }
  }
}
