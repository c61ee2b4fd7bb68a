package app;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.client.RestTemplate;

/**
 * A servlet application that has caching enabled and calls a fixed URL with both RestTemplate and
 * Feign.
 */
@EnableAutoConfiguration
@EnableCaching
@EnableFeignClients(clients = Servlet.Api.class)
public class Servlet {
  @FeignClient(name = "observer", url = "${observer}")
  interface Api {
    @PostMapping("/{status}")
    void post(@PathVariable("status") String status, Observer.Order order);
  }

  public static void main(String[] args) throws Exception {
    Observer observer = new Observer();
    System.setProperty("observer", observer.url());
    try {
      var context = SpringApplication.run(Servlet.class, args);
      RestTemplate rest = new RestTemplate();
      observer.observe(
          "RestTemplate",
          (status, order) -> rest.postForEntity(observer.url() + "/" + status, order, Void.class));
      observer.observe("Feign", context.getBean(Api.class)::post);
      observer.finish(context);
    } finally {
      // Exit explicitly, because the observer's thread would keep the JVM alive.
      System.exit(1);
    }
  }
}
