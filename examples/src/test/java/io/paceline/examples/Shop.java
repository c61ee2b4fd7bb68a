package io.paceline.examples;

// region file
import io.paceline.Paceline;
import io.paceline.httpclient.DiscoveryHttpClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;

/** Calls the service "orders" once a second. */
public class Shop {
  public static void main(String[] args) throws Exception {
    Paceline paceline = Paceline.builder().join("localhost").start();
    HttpClient http = DiscoveryHttpClient.wrap(HttpClient.newHttpClient(), paceline.catalog());
    HttpRequest request = HttpRequest.newBuilder(URI.create("http://orders/")).build();

    while (true) {
      try {
        String response = http.send(request, BodyHandlers.ofString()).body();
        int instances = paceline.catalog().lookup("orders").entries().size();
        System.out.println("instances: " + instances + ", response: " + response);
      } catch (IOException e) {
        System.out.println("the call failed: " + e);
      }
      Thread.sleep(1000);
    }
  }
}
// endregion
