package io.paceline.dns.internal.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.HostAndPort;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class RecursorAddressTest {
  private static final InetSocketAddress OLD = new InetSocketAddress("10.0.0.1", 53);
  private static final InetSocketAddress NEW = new InetSocketAddress("10.0.0.2", 53);

  private InetSocketAddress answer = OLD;
  private final RecursorAddress recursor =
      new RecursorAddress(HostAndPort.of("resolver", 53), name -> answer, Runnable::run, 0);

  @Test
  void name_is_followed_to_its_new_address() {
    answer = NEW;
    assertThat(recursor.get(1)).contains(OLD);
    assertThat(recursor.get(RecursorAddress.LOOKUP_INTERVAL_NANOS)).contains(NEW);
  }

  @Test
  void failed_lookup_keeps_the_last_address() {
    answer = InetSocketAddress.createUnresolved("resolver", 53);
    assertThat(recursor.get(RecursorAddress.LOOKUP_INTERVAL_NANOS)).contains(OLD);
  }
}
