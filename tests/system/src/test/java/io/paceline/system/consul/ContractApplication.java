package io.paceline.system.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.ecwid.consul.ConsulException;
import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.QueryParams;
import com.ecwid.consul.v1.agent.model.NewService;
import com.ecwid.consul.v1.health.HealthServicesRequest;
import com.ecwid.consul.v1.kv.model.PutParams;
import com.ecwid.consul.v1.session.model.NewSession;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.paceline.CatalogSource;
import io.paceline.Paceline;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.consul.AgentlessRegistration;
import io.paceline.consul.ConsulConfig;
import io.paceline.consul.ConsulServers;
import io.paceline.consul.ecwid.AgentlessConsul;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/**
 * An application that uses Consul through one entry point, and takes commands as {@code GET
 * /COMMAND/ARGUMENT}. Its service has the same name as its node. A lookup returns the sorted ports
 * of the usable instances.
 */
public final class ContractApplication {
  private interface Command {
    Object run(String argument) throws Exception;
  }

  private final Map<String, Command> commands = new HashMap<>();
  private final String name;
  private final int port;

  /** The agent's options, without the leading dashes. */
  private final Properties options = new Properties();

  private ContractApplication(String[] arguments) throws IOException {
    options.load(new StringReader(String.join("\n", arguments).replace("--", "")));
    name = option("node");
    port = Integer.parseInt(option("port"));
  }

  public static void main(String[] arguments) throws IOException {
    new ContractApplication(arguments).start();
  }

  private String option(String key) {
    return requireNonNull(options.getProperty(key), key);
  }

  private Path file(String key) {
    return Path.of(option(key));
  }

  private void start() throws IOException {
    String[] servers = option("consul").split(",", -1);
    String address = option("bind").split(":", -1)[0];
    Path token = file("consul-token-file");
    HealthCheck check = HealthCheck.tcp("127.0.0.1", port).build();
    switch (EntryPoint.valueOf(option("entry"))) {
      case SIDECAR, CONSUL_AGENT -> {
        use(new ConsulClient("127.0.0.1"), Files.readString(token));
        commands.put("lookup", ContractApplication::resolve);
      }
      case LIBRARY -> {
        Paceline paceline =
            Paceline.builder()
                .node(name)
                .bind(option("bind"))
                .join(option("join"))
                .keyFile(file("key-file"))
                .consul(servers)
                .catalogSource(CatalogSource.CONSUL_THEN_GOSSIP)
                .consul(config -> withTls(config).tokenFile(token))
                .start();
        commands.put("register", tag -> paceline.register(instance(tag), check));
        use(paceline.catalog());
      }
      case SPRING -> startSpring();
      case MODULE -> {
        ConsulServers consul =
            ConsulServers.of(withTls(ConsulConfig.builder(servers)).tokenFile(token).build());
        AgentlessRegistration node = AgentlessRegistration.start(consul, name, address);
        commands.put("register", tag -> node.register(instance(tag), check));
        use(consul.catalog());
      }
      case ECWID ->
          use(
              AgentlessConsul.client(withTls(ConsulConfig.builder(servers)).build(), name, address),
              Files.readString(token));
    }
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", this::respond);
    server.start();
    System.out.println("taking commands");
  }

  private ServiceInstance instance(String tag) {
    return ServiceInstance.builder(name).port(port).tags(tag).build();
  }

  private ConsulConfig.Builder withTls(ConsulConfig.Builder config) {
    return config
        .caFile(file("consul-ca-file"))
        .certFile(file("consul-cert-file"))
        .keyFile(file("consul-key-file"))
        .tlsServerName(option("consul-tls-server-name"));
  }

  @EnableAutoConfiguration
  static class SpringConfiguration {}

  private void startSpring() {
    SpringApplicationBuilder spring =
        new SpringApplicationBuilder(SpringConfiguration.class)
            .web(WebApplicationType.NONE)
            .properties("spring.application.name=" + name, "paceline.registration.port=" + port);
    options.stringPropertyNames().stream()
        .filter(key -> !key.matches("entry|port"))
        .forEach(
            key ->
                spring.properties(
                    "paceline." + key.replace("consul-", "consul.") + "=" + option(key)));
    DiscoveryClient discovery = spring.run().getBean(DiscoveryClient.class);
    commands.put("register", none -> "Spring has done that");
    commands.put(
        "lookup", service -> sorted(discovery.getInstances(service), found -> found.getPort()));
  }

  private void use(ServiceCatalog catalog) {
    commands.put(
        "lookup",
        service -> {
          catalog.load(service).get();
          return sorted(catalog.lookup(service).entries(), found -> found.instance().port());
        });
  }

  private void use(ConsulClient consul, String token) {
    NewService own = new NewService();
    own.setName(name);
    own.setPort(port);
    own.setCheck(new NewService.Check());
    own.getCheck().setTcp("127.0.0.1:" + port);
    own.getCheck().setInterval("2s");
    commands.put(
        "register",
        tag -> {
          own.setTags(List.of(tag));
          return consul.agentServiceRegister(own, token);
        });

    var passing = HealthServicesRequest.newBuilder().setPassing(true).setToken(token).build();
    Command read =
        service ->
            sorted(
                consul.getHealthServices(service, passing).getValue(),
                found -> found.getService().getPort());
    commands.put("lookup", read);
    commands.put("http", read);
    commands.put("watch", service -> watch(consul, token, service));
    commands.put("put", key -> consul.setKVValue(name + "/" + key, "", token, null).getValue());
    commands.put(
        "lock",
        key -> {
          PutParams lock = new PutParams();
          lock.setAcquireSession(
              consul.sessionCreate(new NewSession(), QueryParams.DEFAULT, token).getValue());
          return consul.setKVValue(name + "/" + key, "", token, lock).getValue();
        });
  }

  /** Keeps a blocking query open, as Spring Cloud Consul does. */
  private static String watch(ConsulClient consul, String token, String service) {
    AtomicLong index = new AtomicLong();
    Runnable query =
        () -> {
          var request = HealthServicesRequest.newBuilder().setToken(token);
          request.setQueryParams(new QueryParams(300, index.get()));
          try {
            index.set(consul.getHealthServices(service, request.build()).getConsulIndex());
          } catch (ConsulException e) {
            System.out.println("could not watch " + service + "; retrying: " + e);
          }
        };
    Executors.newSingleThreadScheduledExecutor().scheduleWithFixedDelay(query, 0, 1, SECONDS);
    return "watching";
  }

  private static List<Integer> resolve(String service) throws IOException {
    var question =
        org.xbill.DNS.Record.newRecord(
            Name.fromString(service + ".service.consul."), Type.SRV, DClass.IN);
    Message response =
        new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), 8600))
            .send(Message.newQuery(question));
    return sorted(response.getSection(Section.ANSWER), found -> ((SRVRecord) found).getPort());
  }

  private static <T> List<Integer> sorted(List<T> instances, Function<T, Integer> portOf) {
    return instances.stream().map(portOf).sorted().toList();
  }

  private void respond(HttpExchange exchange) throws IOException {
    String[] path = exchange.getRequestURI().getPath().split("/", -1);
    Object result;
    try {
      result = requireNonNull(commands.get(path[1])).run(path[2]);
    } catch (Exception e) {
      result = e;
    }
    try (exchange) {
      exchange.getResponseHeaders().set("Connection", "close");
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write((result + "\n").getBytes(UTF_8));
    }
  }
}
