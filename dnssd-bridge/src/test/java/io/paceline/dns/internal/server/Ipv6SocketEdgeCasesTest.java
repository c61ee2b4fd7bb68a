package io.paceline.dns.internal.server;

import io.paceline.testing.Interop;

/** Runs the socket edge cases over IPv6. */
@Interop
final class Ipv6SocketEdgeCasesTest extends SocketEdgeCasesTest {
  @Override
  String address() {
    return "::1";
  }
}
