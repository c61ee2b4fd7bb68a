// region file
import io.paceline.Paceline;
import io.paceline.catalog.ServiceInstance;

void main(String[] args) throws Exception {
  Paceline paceline =
      Paceline.builder()
          .node(args[0]) // a unique name
          .join("10.0.0.1") // the same on every host
          .keyFile(Path.of("cluster.key"))
          .dns(8601)
          .start();
  paceline.register(ServiceInstance.builder("web").port(8080).meta("path", "/v1").build());
  Thread.currentThread().join(); // your server would run here
}
// endregion
