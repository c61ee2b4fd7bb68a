package io.paceline.benchmarks.calls.apps;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/**
 * A Spring application that responds to each request with its port number. The Spring Boot starter
 * on the class path determines which registry it uses.
 */
@EnableAutoConfiguration
@RestController
public final class SpringOrders {
  private final ApplicationContext context;
  private final String port;
  private final boolean prints;
  private final Path degradedMarker;
  private final Duration stopDelay;

  private volatile boolean isStopping;

  SpringOrders(ApplicationContext context, Environment settings) {
    this.context = context;
    this.port = settings.getRequiredProperty("server.port");
    this.prints = settings.getProperty("orders.print", Boolean.class, false);
    this.degradedMarker = Path.of(settings.getProperty("orders.degraded-marker", "degraded"));
    this.stopDelay = settings.getProperty("orders.stop-delay", Duration.class, Duration.ZERO);
  }

  /** Logs the request before responding so that it is counted even if the process is killed. */
  @PostMapping("/")
  String order(@RequestBody(required = false) String id) {
    print("executed " + id);
    return port;
  }

  @PostMapping("/slow")
  String slow() throws InterruptedException {
    Thread.sleep(Files.exists(degradedMarker) ? 200 : 2);
    return port;
  }

  @PostMapping("/rejecting")
  ResponseEntity<String> rejecting() throws InterruptedException {
    if (Files.exists(degradedMarker)) {
      return ResponseEntity.status(HttpStatus.TOO_MANY_REQUESTS).body(port);
    }
    Thread.sleep(2);
    return ResponseEntity.ok(port);
  }

  /**
   * A minimal health endpoint for the systems that Paceline is compared with. It stands in for
   * Actuator, which would slow down startup and request handling.
   */
  @GetMapping("/actuator/health")
  ResponseEntity<String> health() {
    print("checked");
    return ResponseEntity.status(isStopping ? HttpStatus.SERVICE_UNAVAILABLE : HttpStatus.OK)
        .build();
  }

  /**
   * Delays shutdown, like a Kubernetes {@code preStop} hook. The delay is configured only for the
   * systems that Paceline is compared with.
   */
  @EventListener
  void beforeStop(ContextClosedEvent event) throws InterruptedException {
    if (event.getApplicationContext().equals(context)) {
      isStopping = true;
      Thread.sleep(stopDelay.toMillis());
    }
  }

  private void print(String line) {
    if (prints) {
      System.out.println(line);
    }
  }

  /** Starts the application. The arguments are Spring properties. */
  public static void main(String[] args) {
    SpringApplication.run(SpringOrders.class, args);
    System.out.println("ready for calls");
  }
}
