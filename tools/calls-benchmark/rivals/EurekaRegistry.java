package io.paceline.benchmarks.calls.rivals;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.netflix.eureka.server.EnableEurekaServer;

/** A Eureka server. */
@EnableAutoConfiguration
@EnableEurekaServer
public class EurekaRegistry {
  public static void main(String[] args) {
    SpringApplication.run(EurekaRegistry.class, args);
    System.out.println("ready for calls");
  }
}
