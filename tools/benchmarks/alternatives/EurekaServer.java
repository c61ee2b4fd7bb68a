import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.netflix.eureka.server.EnableEurekaServer;

/** Runs a Eureka server for {@code tools/calls-benchmark}. The arguments are Spring properties. */
@EnableAutoConfiguration
@EnableEurekaServer
public final class EurekaServer {
  public static void main(String[] args) {
    SpringApplication.run(EurekaServer.class, args);
  }
}
