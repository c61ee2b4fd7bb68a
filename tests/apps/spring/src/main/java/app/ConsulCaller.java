package app;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerInterceptor;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Calls services through Spring Cloud LoadBalancer. Compiled for Spring Boot 3 and 4. */
@SpringBootApplication
@RestController
public class ConsulCaller {
  private final Environment environment;
  private final RestClient client;

  ConsulCaller(Environment environment, LoadBalancerClient balancer) {
    this.environment = environment;
    this.client =
        RestClient.builder().requestInterceptor(new LoadBalancerInterceptor(balancer)).build();
  }

  @GetMapping("/name")
  String name() {
    return property("spring.application.name");
  }

  @GetMapping("/property/{name}")
  String property(@PathVariable String name) {
    return environment.getProperty(name);
  }

  @GetMapping("/call/{service}")
  String call(@PathVariable String service) {
    return client.get().uri("http://" + service + "/name").retrieve().body(String.class);
  }

  public static void main(String[] args) {
    SpringApplication.run(ConsulCaller.class, args);
  }
}
