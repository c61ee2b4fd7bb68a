package io.paceline.spring;

import java.io.IOException;
import org.apache.hc.client5.http.classic.HttpClient;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.CloseableHttpResponse;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.net.URIAuthority;
import org.springframework.http.client.ClientHttpRequest;

/**
 * The application's Apache HttpClient, with a {@link TlsName}. Since version 5.4, that client
 * connects to the target of a call, but verifies the authority of its request. Immutable.
 */
final class ApacheTls extends CloseableHttpClient {
  private final HttpClient client;
  private final TlsName name;

  private ApacheTls(HttpClient client, TlsName name) {
    this.client = client;
    this.name = name;
  }

  /** Makes one of Spring's requests send and verify the name, and returns whether that worked. */
  static boolean install(ClientHttpRequest request, TlsName name) {
    return PrivateFields.replace(request, HttpClient.class, client -> new ApacheTls(client, name));
  }

  @Override
  protected CloseableHttpResponse doExecute(
      HttpHost target, ClassicHttpRequest request, HttpContext context) throws IOException {
    HttpHost instance = new HttpHost(request.getScheme(), request.getAuthority());
    request.setAuthority(new URIAuthority(name.name(), instance.getPort()));
    return CloseableHttpResponse.adapt(client.executeOpen(instance, request, context));
  }

  @Override
  public void close() {} // the client belongs to the application

  @Override
  public void close(CloseMode mode) {}
}
