package io.paceline.benchmarks.calls.rivals;

import java.util.stream.Collectors;
import org.jgroups.JChannel;
import org.jgroups.Receiver;
import org.jgroups.View;

/**
 * A JGroups member with the library's own {@code tcp.xml}, which has FD_SOCK2. Its name is its
 * port, and it prints the names of each view.
 */
public final class JGroupsMember implements Receiver {
  /** Starts the member. The arguments are its own port and the first member's port. */
  public static void main(String[] args) throws Exception {
    System.setProperty("java.net.preferIPv4Stack", "true");
    System.setProperty("jgroups.bind_addr", "127.0.0.1");
    System.setProperty("jgroups.tcpping.initial_hosts", "127.0.0.1[" + args[1] + "]");
    JChannel channel = new JChannel("tcp.xml").name(args[0]);
    channel.getProtocolStack().getTransport().setBindPort(Integer.parseInt(args[0]));
    if (channel.getProtocolStack().findProtocol("FD_SOCK2") == null) {
      throw new IllegalStateException("tcp.xml has no FD_SOCK2");
    }
    channel.setReceiver(new JGroupsMember()).connect("benchmark");
    Thread.currentThread().join();
  }

  @Override
  public void viewAccepted(View view) {
    System.out.println(
        view.getMembers().stream()
            .map(Object::toString)
            .collect(Collectors.joining(" ", "view ", "")));
  }
}
