package io.paceline.catalog.registry;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import io.paceline.collect.OrderedMap;
import io.paceline.validation.DisplayText;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The request of an HTTP check (RFC 9112). ADR 36 says why no HTTP client writes it. Error messages
 * quote neither URLs nor header values, which may hold secrets.
 */
record HttpCheckRequest(String method, URI uri, Map<String, String> headers, String body) {
  private static final Pattern TOKEN = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");

  HttpCheckRequest {
    requireToken("method", method);
    HostAndPort unused = targetOf(uri);
    headers = OrderedMap.copyOf(headers);
    headers.forEach(HttpCheckRequest::requireHeader);
  }

  private static void requireHeader(String name, String value) {
    requireToken("header name", name);
    if (value.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException("header " + name + " must not contain control characters");
    }
  }

  private static void requireToken(String what, String text) {
    if (!TOKEN.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "invalid HTTP " + what + " \"" + DisplayText.excerpt(text) + "\"");
    }
  }

  static URI parse(String url) {
    try {
      return new URI(new URI(url).toASCIIString());
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(
          "invalid URL: " + e.getReason() + " at index " + e.getIndex());
    }
  }

  HostAndPort target() {
    return targetOf(uri);
  }

  private static HostAndPort targetOf(URI uri) {
    boolean https = "https".equalsIgnoreCase(uri.getScheme());
    if (uri.getRawAuthority() == null || !(https || "http".equalsIgnoreCase(uri.getScheme()))) {
      throw new IllegalArgumentException("not an absolute http or https URL");
    }
    try {
      return HostAndPort.parse(hostHeader(uri), https ? 443 : 80);
    } catch (IllegalArgumentException e) {
      // With an unescaped slash in a password, the quoted host and port are the credentials.
      throw uri.toString().contains("@")
          ? new IllegalArgumentException(
              "invalid URL: invalid host or port, or credentials that are not percent-encoded")
          : e;
    }
  }

  /** {@link URI#getHost} rejects underscores, which names of containers have. */
  private static String hostHeader(URI uri) {
    return uri.getRawAuthority().substring(uri.getRawAuthority().lastIndexOf('@') + 1);
  }

  boolean isHttps() {
    return uri.getScheme().equalsIgnoreCase("https");
  }

  HttpCheckRequest with(String newMethod, String newBody) {
    return new HttpCheckRequest(newMethod, uri, headers, newBody);
  }

  /**
   * The request that follows a redirect (RFC 9110 section 15.4). The check's headers go neither to
   * another host nor from HTTPS to HTTP.
   */
  HttpCheckRequest redirected(HttpResponseHead response) {
    String location = response.location();
    // URI.resolve follows RFC 2396, which drops the last segment before a bare query
    URI to =
        (uri.getRawPath().isEmpty() ? uri.resolve("/") : uri)
            .resolve(parse(location.startsWith("?") ? path() + location : location));
    boolean trusted =
        targetOf(to).host().equalsIgnoreCase(target().host())
            && (!isHttps() || to.getScheme().equalsIgnoreCase("https"));
    HttpCheckRequest next = new HttpCheckRequest(method, to, trusted ? headers : Map.of(), body);
    return response.status() >= 307 || method.equals("HEAD") ? next : next.with("GET", "");
  }

  private String path() {
    return uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
  }

  byte[] toBytes() {
    String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
    StringBuilder text = new StringBuilder(method + " " + path() + query + " HTTP/1.1\r\n");
    allHeaders().forEach((name, value) -> text.append(name + ": " + value + "\r\n"));
    return text.append("\r\n").append(body).toString().getBytes(StandardCharsets.UTF_8);
  }

  private Map<String, String> allHeaders() {
    Map<String, String> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    all.put("Host", hostHeader(uri));
    all.put("User-Agent", "Consul Health Check"); // filters of access logs know this name
    all.put("Accept", "text/plain, text/*, */*");
    int userEnd = uri.getAuthority().lastIndexOf('@');
    if (userEnd >= 0) {
      String user = uri.getAuthority().substring(0, userEnd);
      byte[] credentials =
          (user.contains(":") ? user : user + ":").getBytes(StandardCharsets.UTF_8);
      all.put("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
    }
    all.putAll(headers);
    all.put("Connection", "close");
    all.remove("Transfer-Encoding");
    all.remove("Content-Length");
    if (!body.isEmpty() || List.of("POST", "PUT", "PATCH").contains(method)) {
      all.put("Content-Length", Integer.toString(Bytes.utf8(body).size()));
    }
    return all;
  }

  @Override
  public String toString() {
    return "HTTP " + method + " " + uri.getScheme() + "://" + hostHeader(uri) + uri.getRawPath();
  }
}
