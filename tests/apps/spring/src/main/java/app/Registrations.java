package app;

import com.netflix.appinfo.ApplicationInfoManager;
import com.netflix.appinfo.InstanceInfo;
import com.netflix.discovery.EurekaClientConfig;
import jakarta.servlet.ServletContext;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.catalina.startup.Tomcat;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.servlet.support.SpringBootServletInitializer;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.netflix.eureka.EurekaServiceInstance;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.context.WebApplicationContext;

/**
 * Starts the same application once with Eureka's client and once with Paceline, for each of several
 * configurations, and prints the differences between the instances that callers would discover. The
 * host must have the addresses 10.1.0.1 and 10.2.0.1, in that order.
 */
@EnableAutoConfiguration
public class Registrations {
  private static final String WAR = "war";

  /** The run that looks up a service while neither the Eureka server nor the seed is up. */
  private static final String ALONE = "alone";

  private static final Map<String, String> COMMON =
      Map.of(
          "spring.application.name", "orders",
          "spring.main.banner-mode", "off",
          "server.shutdown", "immediate",
          "eureka.instance.prefer-ip-address", "true",
          "eureka.client.fetch-registry", "false",
          "eureka.client.should-unregister-on-shutdown", "false",
          "paceline.bind", "10.1.0.1:0",
          "paceline.allow-unencrypted", "true");

  /** Each line has a name and the properties, separated by spaces. */
  private static final String CONFIGURATIONS =
      """
      defaults
      hostname eureka.instance.prefer-ip-address=false eureka.instance.hostname=orders.example.com
      ip-address eureka.instance.hostname=unused eureka.instance.ipAddress=192.0.2.1
      preferred-network spring.cloud.inetutils.preferred-networks=10.2
      ignored-interface spring.cloud.inetutils.ignored-interfaces=first
      server-address server.address=10.2.0.1
      mapped-port server.port=8081 eureka.instance.non-secure-port=80
      https eureka.instance.secure-port-enabled=true eureka.instance.secure-port=8443
      management-port management.server.port=9090 com.sun.management.jmxremote.port=9010
      management-path management.server.port=9090 management.server.base-path=/admin
      context-path server.servlet.context-path=/shop
      metadata eureka.instance.metadataMap.zone=b eureka.instance.metadata-map.weight=3 \
      eureka.instance.metadata-map.user.name=admin eureka.instance.metadata-map.management.port=1
      service-name eureka.instance.virtual-host-name=Order-Service
      unregistered eureka.client.register-with-eureka=false
      war server.port=8082
      """;

  public static void main(String[] args) {
    try {
      for (String line : CONFIGURATIONS.lines().toList()) {
        List<String> words = List.of(line.split(" "));
        compare(words.get(0), words.subList(1, words.size()));
      }
      compare(ALONE, List.of("eureka.client.fetch-registry=true", "paceline.join=10.1.0.1:1"));
      System.exit(0);
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private static void compare(String name, List<String> properties) throws Exception {
    Map<String, String> eureka = observe(name, properties, "paceline.enabled=false");
    Map<String, String> paceline = observe(name, properties, "eureka.client.enabled=false");
    TreeSet<String> keys = new TreeSet<>(eureka.keySet());
    keys.addAll(paceline.keySet());
    keys.removeIf(key -> Objects.equals(eureka.get(key), paceline.get(key)));
    if (keys.isEmpty()) {
      System.out.println("compared " + name + ": both " + eureka);
    }
    for (String key : keys) {
      System.out.printf(
          "compared %s: %s differs: Eureka %s, Paceline %s%n",
          name, key, eureka.get(key), paceline.get(key));
    }
  }

  private static Map<String, String> observe(String name, List<String> properties, String disabled)
      throws Exception {
    List<String> all = new ArrayList<>();
    COMMON.forEach((key, value) -> all.add(key + "=" + value));
    all.addAll(properties);
    all.add(disabled);
    String[] settings = all.toArray(String[]::new);
    if (name.equals(WAR)) {
      return observeInContainer(settings);
    }
    try (ConfigurableApplicationContext context =
        new SpringApplicationBuilder(Registrations.class).properties(settings).run()) {
      return name.equals(ALONE) ? lookUp(context) : describe(context);
    }
  }

  private static Map<String, String> lookUp(ApplicationContext context) {
    return Map.of("stock", context.getBean(DiscoveryClient.class).getInstances("stock").toString());
  }

  /** Starts the application as a servlet container starts a WAR. */
  private static Map<String, String> observeInContainer(String[] settings) throws Exception {
    CompletableFuture<ApplicationContext> started = new CompletableFuture<>();
    SpringBootServletInitializer war =
        new SpringBootServletInitializer() {
          @Override
          protected SpringApplicationBuilder configure(SpringApplicationBuilder builder) {
            return builder.sources(Registrations.class).properties(settings);
          }

          @Override
          protected WebApplicationContext createRootApplicationContext(ServletContext container) {
            WebApplicationContext context = super.createRootApplicationContext(container);
            started.complete(context);
            return context;
          }
        };
    Tomcat tomcat = new Tomcat();
    tomcat.setBaseDir(Files.createTempDirectory("tomcat").toString());
    tomcat.setPort(8082);
    tomcat.getConnector();
    tomcat
        .addContext("", null)
        .addServletContainerInitializer((types, container) -> war.onStartup(container), null);
    tomcat.start();
    try {
      return describe(Objects.requireNonNull(started.getNow(null), "the WAR did not start"));
    } finally {
      tomcat.stop();
      tomcat.destroy();
    }
  }

  private static Map<String, String> describe(ApplicationContext context) {
    if (context.containsBean("pacelineLifecycle")) {
      DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
      return discovery.getServices().stream()
          .findFirst()
          .map(service -> describe(context, service, discovery.getInstances(service).get(0)))
          .orElse(Map.of());
    }
    if (!context.getBean(EurekaClientConfig.class).shouldRegisterWithEureka()) {
      return Map.of();
    }
    // This is the record that the client sends to the server. Callers look it up by its VIP
    // address.
    InstanceInfo sent = context.getBean(ApplicationInfoManager.class).getInfo();
    return describe(context, sent.getVIPAddress(), new EurekaServiceInstance(sent));
  }

  private static Map<String, String> describe(
      ApplicationContext context, String service, ServiceInstance instance) {
    Map<String, String> metadata = new TreeMap<>(instance.getMetadata());
    // Paceline lists these two even if they only repeat a default or the URI.
    metadata.remove("weight", "1");
    metadata.remove("secure", "true");
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("service", service.toLowerCase(Locale.ROOT));
    fields.put("serviceId", instance.getServiceId());
    fields.put("uri", instance.getUri().toString());
    String ownId = context.getBean(Registration.class).getInstanceId();
    fields.put("findsItself", String.valueOf(ownId.equals(instance.getInstanceId())));
    fields.putAll(metadata);
    return fields;
  }
}
