package com.example.shop;

import io.paceline.spring.ServiceHttpClients;
import java.net.http.HttpClient;
import java.time.Duration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** A client that also retries a POST if it could not connect. */
@Configuration
class ShopTransport {
  // region transport
  @Bean
  RestClient services(ServiceHttpClients clients) {
    HttpClient http = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1)).build();
    var transport = new JdkClientHttpRequestFactory(clients.wrap(http));
    transport.setReadTimeout(Duration.ofSeconds(10));
    return RestClient.builder().requestFactory(transport).build();
  }
  // endregion
}
