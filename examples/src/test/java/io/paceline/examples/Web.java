package io.paceline.examples;

// region file
import io.paceline.Paceline;
import io.paceline.catalog.ServiceInstance;
import java.util.Map;

public class Web {
  public static void main(String[] args) throws Exception {
    Paceline paceline = Paceline.builder().node("app").join("localhost").start();
    paceline.register(
        ServiceInstance.builder("web").port(8081).meta(Map.of("path", "/v2")).build());
    Thread.currentThread().join(); // your server would run here
  }
}
// endregion
