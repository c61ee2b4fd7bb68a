package app;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/**
 * A servlet application written for Eureka. It calls itself by its upper-case name, and relies on
 * its discovery starter for the load balancer.
 */
@EnableAutoConfiguration
@EnableFeignClients(clients = Calls.Orders.class)
@RestController
public class Calls {
  @FeignClient("ORDERS")
  interface Orders {
    @GetMapping("/hello")
    String hello();
  }

  @GetMapping("/hello")
  String hello() {
    return "hello";
  }

  @Bean
  @LoadBalanced
  RestTemplate services() {
    return new RestTemplate();
  }

  public static void main(String[] args) {
    try {
      var context = SpringApplication.run(Calls.class, args);
      RestTemplate services = context.getBean(RestTemplate.class);
      System.out.println(
          "call RestTemplate " + services.getForObject("http://ORDERS/hello", String.class));
      System.out.println("call Feign " + context.getBean(Orders.class).hello());
      System.out.println("injected " + context.getBean(Registration.class).getClass().getName());
      System.exit(0);
    } catch (RuntimeException e) {
      e.printStackTrace();
      System.exit(1);
    }
  }
}
