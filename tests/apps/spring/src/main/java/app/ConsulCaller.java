package app;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerInterceptor;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Calls services through Spring Cloud LoadBalancer. Compiled for Spring Boot 3 and 4. */
@SpringBootApplication
@RestController
public class ConsulCaller {
  private final String name;
  private final RestClient client;

  ConsulCaller(@Value("${spring.application.name}") String name, LoadBalancerClient balancer) {
    this.name = name;
    this.client =
        RestClient.builder().requestInterceptor(new LoadBalancerInterceptor(balancer)).build();
  }

  @GetMapping("/name")
  String name() {
    return name;
  }

  @GetMapping("/call/{service}")
  String call(@PathVariable String service) {
    return client.get().uri("http://" + service + "/name").retrieve().body(String.class);
  }

  public static void main(String[] args) {
    SpringApplication.run(ConsulCaller.class, args);
  }
}
