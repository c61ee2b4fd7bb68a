package io.paceline.common.internal.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import io.paceline.testing.Ports;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

/**
 * Tests socket error classification. {@code .ci/extended portability} also runs these tests with
 * localized OS error messages.
 */
class SocketErrorsTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @Test
  void distinguishes_a_refusal_from_other_connect_errors() {
    IOException refused = catchIOException(() -> new Socket(LOOPBACK, Ports.free()).close());

    assertThat(SocketErrors.isRefused(refused)).isTrue();
    assertThat(SocketErrors.describe(refused)).isEqualTo("Connection refused");
    assertThat(SocketErrors.isRefused(new ConnectException("Connection timed out"))).isFalse();
    assertThat(SocketErrors.isRefused(new ConnectException())).isFalse();
  }

  @Test
  void distinguishes_a_port_in_use_from_other_bind_errors() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, LOOPBACK)) {
      IOException inUse =
          catchIOException(() -> new ServerSocket(taken.getLocalPort(), 1, LOOPBACK).close());

      assertThat(SocketErrors.isInUse(inUse)).isTrue();
      assertThat(SocketErrors.isInUse(new BindException("Permission denied"))).isFalse();
    }
  }
}
