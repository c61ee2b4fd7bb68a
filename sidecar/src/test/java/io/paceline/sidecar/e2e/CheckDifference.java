package io.paceline.sidecar.e2e;

import java.util.List;

/**
 * An intentional difference between what Paceline and Consul make of a health check.
 *
 * @param check the name of its row in {@code check-definitions.txt}
 * @param outcome Paceline's status, or {@code refused} if it rejects the registration
 */
record CheckDifference(String check, String outcome, String reason) {
  static final List<CheckDifference> ALL =
      List.of(
          new CheckDifference(
              "only HTTP/2 with TLS", "critical", "H2PING and GRPC checks serve such a server"),
          new CheckDifference("large header", "critical", "a server may send 64 KiB of headers"),
          new CheckDifference(
              "header to another host", "critical", "T8: any header could be a credential"),
          new CheckDifference(
              "header from HTTPS to HTTP", "critical", "T8: a credential must stay encrypted"),
          new CheckDifference("URL without a scheme", "refused", "the check could never pass"),
          new CheckDifference("malformed header", "passing", "only the status line matters"),
          new CheckDifference("method in lower case", "passing", "it is sent in upper case"),
          new CheckDifference("ten redirects", "passing", "Consul counts the first request too"),
          new CheckDifference(
              "failure at startup", "passing", "our first run may come before the server listens"),
          new CheckDifference(
              "failure while critical", "critical", "a failure must not bring traffic back"));
}
