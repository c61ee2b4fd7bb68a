package io.paceline;

import io.paceline.consul.config.ConsulTls;
import io.paceline.consul.config.ConsulToken;
import io.paceline.files.FollowedFile;
import io.paceline.gossip.GossipTuning;
import io.paceline.gossip.host.Cidr;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * Reads the agent's environment variables into {@link Settings}. The agent's {@code
 * LibraryVariablesTest} compares the results of both (ADR 102). Not thread-safe.
 */
final class Variables {
  private static final String PREFIX = "PACELINE_";

  /** Those of the launcher and the command line, and Kubernetes' links to a Service "paceline". */
  private static final Pattern OF_OTHER_PROGRAMS =
      Pattern.compile(
          "JAR|JAVA|HTTP_(ADDR|CA_FILE|TOKEN_FILE)"
              + "|(\\w+_)?(SERVICE_HOST|SERVICE_PORT\\w*|PORT|PORT_\\d+_\\w+)");

  private final Map<String, String> environment;
  private final Settings settings;

  /** By name without the prefix. Reading a variable removes it. */
  private final SortedMap<String, String> unread = new TreeMap<>();

  private Variables(Map<String, String> environment, Settings settings) {
    this.environment = environment;
    this.settings = settings;
    environment.forEach(
        (name, value) -> {
          if (name.startsWith(PREFIX) && !value.isEmpty()) {
            unread.put(name.substring(PREFIX.length()), value);
          }
        });
    unread.keySet().removeIf(OF_OTHER_PROGRAMS.asMatchPredicate());
  }

  /** See {@link Paceline.Builder#environment()}. */
  static void read(Map<String, String> environment, Settings settings) throws IOException {
    Variables variables = new Variables(environment, settings);
    variables.readMember();
    variables.readConsul();
    variables.rejectUnread();
  }

  private void readMember() {
    read("NODE", value -> settings.name = value);
    read("DC", value -> settings.datacenter = value);
    read("BIND", value -> settings.bind = value);
    read("ADVERTISE", value -> settings.advertise = value);
    read("JOIN", value -> settings.seeds = List.of(value));
    read("KEY_FILE", value -> settings.keyFile(Path.of(value)));
    read("DATA_DIR", value -> settings.dataDirectory = Path.of(value));
    read("CLUSTER", value -> settings.gossip.add(gossip -> gossip.label(value)));
    read("TAG", this::tag);
    read("PROFILE", this::profile);
    read("ALLOW", this::allow);
    read("ALLOW_UNENCRYPTED", this::allowUnencrypted);
    read("DNS", value -> settings.dnsBind = value);
    read("DNS_DOMAIN", value -> settings.dns.add(dns -> dns.domain(value)));
  }

  private void tag(String pair) {
    int equals = pair.indexOf('=');
    if (equals < 1) {
      throw mustBe("KEY=VALUE", pair);
    }
    String key = pair.substring(0, equals);
    String value = pair.substring(equals + 1);
    if (key.equals("dc") && settings.datacenter != null && !settings.datacenter.equals(value)) {
      throw mustBe("the datacenter (" + settings.datacenter + ")", pair);
    }
    settings.gossip.add(gossip -> gossip.tag(key, value));
  }

  private void profile(String name) {
    GossipTuning.Builder tuning =
        switch (name) {
          case "lan" -> GossipTuning.lan();
          case "wan" -> GossipTuning.wan();
          case "local" -> GossipTuning.local();
          default -> throw mustBe("lan, wan or local", name);
        };
    settings.gossip.add(gossip -> gossip.tuning(tuning.build()));
  }

  private void allow(String text) {
    List<String> blocks = list(text).stream().map(Cidr::parse).map(Cidr::toString).toList();
    settings.gossip.add(gossip -> gossip.allow(blocks));
  }

  private void allowUnencrypted(String text) {
    boolean isAllowed = bool(text);
    settings.gossip.add(gossip -> gossip.allowUnencrypted(isAllowed));
  }

  private void readConsul() throws IOException {
    read("CONSUL", value -> settings.consulServers = list(value));
    List<String> servers = settings.consulServers;
    if (servers == null) {
      return;
    }
    read("CONSUL_REGISTER", this::register);
    readToken();
    if (readTls()) {
      if (servers.stream().allMatch(server -> server.startsWith("http://"))) {
        throw new IllegalArgumentException(
            "TLS variables are set, but every Consul server is http://");
      }
      settings.consulServers =
          servers.stream().map(one -> one.contains("://") ? one : "https://" + one).toList();
    }
  }

  private void register(String text) {
    boolean registers = bool(text);
    settings.consul.add(consul -> consul.register(registers));
  }

  private void readToken() throws IOException {
    Optional<Path> file =
        take("CONSUL_TOKEN_FILE").or(() -> ofConsul("CONSUL_HTTP_TOKEN_FILE")).map(Path::of);
    if (file.isEmpty()) {
      ofConsul("CONSUL_HTTP_TOKEN").ifPresent(text -> settings.consulToken = ConsulToken.of(text));
      return;
    }
    settings.consulToken =
        ConsulToken.following(
            new FollowedFile<>(
                "token file " + file.get(),
                () -> Files.readString(file.get()).strip(),
                text -> token(file.get(), text),
                System::nanoTime));
  }

  /** A followed file keeps its last token only after an {@link IOException}. */
  private static ConsulToken token(Path file, String text) throws IOException {
    try {
      return ConsulToken.of(text);
    } catch (IllegalArgumentException e) {
      throw new IOException("token file " + file + ": " + e.getMessage(), e);
    }
  }

  /** Returns whether any variable of TLS is set. */
  private boolean readTls() throws IOException {
    ConsulTls.Builder builder = ConsulTls.builder();
    take("CONSUL_CA_FILE").map(Path::of).ifPresent(builder::caFile);
    take("CONSUL_CERT_FILE").map(Path::of).ifPresent(builder::certificateFile);
    take("CONSUL_KEY_FILE").map(Path::of).ifPresent(builder::keyFile);
    ConsulTls files = builder.build();
    boolean hasFiles = files.caFile().isPresent() || files.certificateFile().isPresent();
    if (hasFiles) {
      SSLContext context = files.context();
      settings.consul.add(consul -> consul.connection(servers -> servers.tls(context)));
    }
    Optional<String> name = take("CONSUL_TLS_SERVER_NAME");
    name.ifPresent(
        text -> settings.consul.add(consul -> consul.connection(to -> to.tlsServerName(text))));
    return hasFiles || name.isPresent();
  }

  private void rejectUnread() {
    if (!unread.isEmpty()) {
      throw new IllegalArgumentException(
          "the library cannot use "
              + String.join(", ", unread.keySet().stream().map(name -> PREFIX + name).toList())
              + ": either it does not support that environment variable, or the variable needs"
              + " PACELINE_CONSUL. Remove it, and use the builder for the setting");
    }
  }

  private void read(String name, Consumer<String> setter) {
    try {
      take(name).ifPresent(setter);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(PREFIX + name + ": " + e.getMessage(), e);
    }
  }

  private Optional<String> take(String name) {
    return Optional.ofNullable(unread.remove(name));
  }

  private Optional<String> ofConsul(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
  }

  private static List<String> list(String text) {
    return List.of(text.split(",", -1));
  }

  private static boolean bool(String text) {
    if (!text.equals("true") && !text.equals("false")) {
      throw mustBe("true or false", text);
    }
    return text.equals("true");
  }

  private static IllegalArgumentException mustBe(String form, String text) {
    return new IllegalArgumentException("must be " + form + ", not \"" + text + "\"");
  }
}
