package io.paceline.benchmarks.calls.apps;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** A Spring application. It registers with the registry whose starter is on the class path. */
@EnableAutoConfiguration
@RestController
public final class SpringOrders {
  private final String port;

  SpringOrders(@Value("${server.port}") String port) {
    this.port = port;
  }

  @PostMapping("/")
  String order() {
    return port;
  }

  /** For Consul's check. Actuator would slow down every start and every call. */
  @GetMapping("/actuator/health")
  String health() {
    return "UP";
  }

  /** The arguments are Spring's properties. */
  public static void main(String[] args) {
    SpringApplication.run(SpringOrders.class, args);
    System.out.println("ready for calls");
  }
}
