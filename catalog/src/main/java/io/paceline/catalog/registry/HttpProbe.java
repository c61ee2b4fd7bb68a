package io.paceline.catalog.registry;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.TimeUnit;

/**
 * Passes if the response is 2xx; 429 is a warning, as in Consul, and anything else critical. The
 * output has neither the response's body nor the URL's query or credentials: it goes to every peer.
 *
 * @param tls for {@code https} URLs, also those of redirects
 */
record HttpProbe(HttpCheckRequest request, CheckTls tls, boolean followsRedirects)
    implements Probe {
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int REDIRECTS_MAX = 10; // as in Consul
  private static final int DISCARD_MILLIS_MAX = 100;

  @Override
  public Probe withTls(CheckTls value) {
    return new HttpProbe(request, value, followsRedirects);
  }

  HttpProbe withRequest(String method, String body) {
    return new HttpProbe(request.with(method, body), tls, followsRedirects);
  }

  HttpProbe withRedirects(boolean follow) {
    return new HttpProbe(request, tls, follow);
  }

  @Override
  public CheckResult execute(ProbeRun run) throws Exception {
    HttpCheckRequest next = request;
    for (int redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
      HttpResponseHead response = send(next, run);
      if (!followsRedirects || !response.isRedirect()) {
        return result(response.status());
      }
      next = next.redirected(response);
    }
    return CheckResult.critical(request + ": more than " + REDIRECTS_MAX + " redirects");
  }

  private HttpResponseHead send(HttpCheckRequest next, ProbeRun run) throws Exception {
    try (Socket socket = run.connect(next.target(), next.isHttps() ? tls : null, "http/1.1")) {
      socket.getOutputStream().write(next.toBytes());
      HttpResponseHead response =
          HttpResponseHead.read(new BufferedInputStream(socket.getInputStream()));
      discardBody(socket, Math.min(1 + run.timeoutMillis() / 20, DISCARD_MILLIS_MAX));
      return response;
    }
  }

  /** Closing with unread data resets the connection, which servers log as an error. */
  private static void discardBody(Socket socket, int millis) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    byte[] buffer = new byte[4_096];
    try {
      socket.setSoTimeout(millis);
      while (deadline - System.nanoTime() > 0) {
        if (socket.getInputStream().read(buffer) < 0) {
          return;
        }
      }
    } catch (IOException e) {
      // only the status counts
    }
  }

  private CheckResult result(int status) {
    String output = request + ": " + status;
    if (status >= 200 && status < 300) {
      return CheckResult.passing(output);
    }
    return status == TOO_MANY_REQUESTS ? CheckResult.warning(output) : CheckResult.critical(output);
  }
}
