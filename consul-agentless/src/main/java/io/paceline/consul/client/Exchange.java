package io.paceline.consul.client;

import io.paceline.consul.client.BoundedInput.BodyTooLargeException;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.ConsulToken;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.apache.http.Header;
import org.apache.http.HttpEntity;
import org.apache.http.HttpHeaders;
import org.apache.http.client.config.RequestConfig;
import org.apache.http.client.methods.CloseableHttpResponse;
import org.apache.http.client.methods.HttpUriRequest;
import org.apache.http.client.methods.RequestBuilder;
import org.apache.http.entity.ByteArrayEntity;
import org.apache.http.entity.ContentType;
import org.apache.http.impl.client.CloseableHttpClient;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request and its response, with token and timeouts. One thread runs it; any thread may
 * abort it, even before it starts.
 */
final class Exchange {
  private static final String TOKEN = "X-Consul-Token";
  private static final String GZIP = "gzip";
  private static final ContentType JSON = ContentType.create("application/json");

  private static final List<String> HOP_HEADERS =
      List.of(
          "Connection", "Keep-Alive", "Transfer-Encoding", "Content-Length", "Content-Encoding");

  private final HttpUriRequest request;
  private final long lengthMax;
  private volatile boolean expired;

  Exchange(ConsulAddress server, WireRequest wanted, ConsulConfig config) {
    lengthMax =
        wanted.pool() == WireRequest.Pool.FORWARDED ? Long.MAX_VALUE : config.bodyBytesMax();
    RequestBuilder builder =
        RequestBuilder.create(wanted.method())
            .setUri(server + wanted.target())
            .setHeader(HttpHeaders.USER_AGENT, "paceline")
            .setConfig(timeouts(config.connectTimeout(), wanted.deadline()));
    if (wanted.pool() != WireRequest.Pool.FORWARDED) {
      // Consul compresses even the few bytes of a typical forwarded response, which only delays it.
      builder.setHeader(HttpHeaders.ACCEPT_ENCODING, GZIP);
    }
    wanted.headers().forEach(builder::setHeader);
    ConsulToken token = wanted.token().orElse(config.token());
    if (token.isPresent()) {
      builder.setHeader(TOKEN, token.secret());
    }
    if (!wanted.method().equals("GET")) {
      builder.setEntity(new ByteArrayEntity(wanted.body().toByteArray(), JSON));
    }
    request = builder.build();
  }

  private static RequestConfig timeouts(Duration connect, Duration deadline) {
    int connectMillis = Math.toIntExact(connect.toMillis());
    return RequestConfig.custom()
        .setNormalizeUri(false)
        .setConnectTimeout(connectMillis)
        .setConnectionRequestTimeout(connectMillis)
        .setSocketTimeout(Math.toIntExact(deadline.toMillis()))
        .build();
  }

  boolean hasExpired() {
    return expired;
  }

  void expire() {
    expired = true;
    abort();
  }

  void abort() {
    request.abort();
  }

  /**
   * Blocks until the reader returns. The connection is used again if the body was read to its end.
   */
  <T> T run(CloseableHttpClient pool, ResponseReader<T> reader) throws IOException {
    try (CloseableHttpResponse response = pool.execute(request)) {
      InputStream body = content(response.getEntity());
      T result = reader.read(response.getStatusLine().getStatusCode(), headers(response), body);
      if (body.read() < 0) {
        body.close(); // before the end this would read the rest, however long it is
      }
      return result;
    }
  }

  private static Map<String, String> headers(CloseableHttpResponse response) {
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (Header header : response.getAllHeaders()) {
      headers.putIfAbsent(header.getName(), header.getValue());
    }
    HOP_HEADERS.forEach(headers::remove);
    return headers;
  }

  private InputStream content(@Nullable HttpEntity entity) throws IOException {
    if (entity == null) {
      return InputStream.nullInputStream();
    }
    if (entity.getContentLength() > lengthMax) {
      throw new BodyTooLargeException(lengthMax);
    }
    Header encoding = entity.getContentEncoding();
    InputStream content = entity.getContent();
    return encoding != null && encoding.getValue().equalsIgnoreCase(GZIP)
        ? new GZIPInputStream(content)
        : content;
  }
}
