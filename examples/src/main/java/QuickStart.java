// region file
import io.paceline.Paceline;

void main() throws Exception {
  // Two members of a cluster. Normally, each is in a different application.
  try (Paceline orders = Paceline.builder().join("localhost").start();
      Paceline shop = Paceline.builder().join("localhost").start()) {
    orders.register("orders", 8080);

    var instance = shop.service("orders").await(Duration.ofSeconds(30));
    IO.println(instance.uri("http")); // http://127.0.0.1:8080/
  }
}
// endregion
