package io.paceline.dns.server;

import io.paceline.testing.Interop;

/** The same queries over IPv6. */
@Interop
final class Ipv6SocketEdgeCasesTest extends SocketEdgeCasesTest {
  @Override
  String address() {
    return "::1";
  }
}
