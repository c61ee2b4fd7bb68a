import java.util.stream.Collectors;
import org.jgroups.JChannel;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jgroups.conf.ConfiguratorFactory;
import org.jgroups.conf.ProtocolConfiguration;
import org.jgroups.conf.ProtocolStackConfigurator;
import org.jgroups.util.ExtendedUUID;
import org.jgroups.util.Util;

/** Runs one JGroups member. {@code harness/cluster.py} describes the arguments and the output. */
public record JGroupsMember(String name) implements Receiver {
  public static void main(String[] args) throws Exception {
    String name = args[2];
    System.setProperty("java.net.preferIPv4Stack", "true");
    System.setProperty("jgroups.tcp.port_range", "0");
    System.setProperty("jgroups.tcpping.initial_hosts", args[1].replaceAll(":(\\d+)", "[$1]"));
    ProtocolStackConfigurator stack = ConfiguratorFactory.getStackConfigurator("tcp.xml");
    set(stack, "TCP", "bind_addr", args[0]);
    set(stack, "TCP", "bind_port", name.split(":")[1]);
    // Without its own bind address, FD_SOCK2 advertises 127.0.0.1 and never connects.
    set(stack, "FD_SOCK2", "bind_addr", args[0]);
    set(stack, "FD_SOCK2", "port_range", "0");
    if (Boolean.getBoolean("tuned")) {
      set(stack, "TCP", "tcp_nodelay", "true");
      set(stack, "FD_ALL3", "interval", "1000");
      set(stack, "FD_ALL3", "timeout", "5000");
      set(stack, "VERIFY_SUSPECT2", "timeout", "50");
    }
    // Faster merges only shorten the setup between measurements.
    set(stack, "MERGE3", "min_interval", "2000");
    set(stack, "MERGE3", "max_interval", "5000");
    JChannel channel = new JChannel(stack).name(name);
    // The address carries the name, because a view can arrive before the logical names do.
    channel.addAddressGenerator(
        () -> ExtendedUUID.randomUUID(name).put("name", Util.stringToBytes(name)));
    channel.setReceiver(new JGroupsMember(name)).connect("benchmark");
    Thread.currentThread().join();
  }

  private static void set(
      ProtocolStackConfigurator stack, String protocol, String property, String value) {
    ProtocolConfiguration config =
        stack.getProtocolStack().stream()
            .filter(each -> each.getProtocolName().equals(protocol))
            .findFirst()
            .orElseThrow();
    config.getProperties().put(property, value);
  }

  @Override
  public void viewAccepted(View view) {
    System.out.println(
        view.getMembers().stream()
            .map(member -> Util.bytesToString(((ExtendedUUID) member).get("name")))
            .collect(Collectors.joining(" ", "view " + name + " ", "")));
  }
}
