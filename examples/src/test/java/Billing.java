// region file
import io.paceline.Paceline;

void main() throws Exception {
  Paceline paceline =
      Paceline.builder()
          .join("10.0.0.1")
          .keyFile(Path.of("cluster.key"))
          .consul("10.0.0.9:8500") // your Consul servers
          .start();
  paceline.register("billing", 8082); // in both gossip and Consul
  Thread.currentThread().join();
}
// endregion
