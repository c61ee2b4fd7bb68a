package io.paceline.examples;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.GossipNode;
import java.util.List;

/** Two members exchange an event and a message. Needs only gossip-core. */
public final class GossipExample {
  private GossipExample() {}

  public static void main(String[] args) throws Exception {
    // region members
    try (GossipNode a = GossipNode.builder("a").bind("127.0.0.1:0").tag("role", "db").start();
        GossipNode b = GossipNode.builder("b").bind("127.0.0.1:0").tag("role", "web").start()) {
      a.onMembership(event -> System.out.println(event.kind() + " " + event.member().name()));
      a.onEvent(event -> System.out.println(event.name() + " " + event.payload().utf8()));
      a.onMessage((sender, payload) -> System.out.println(sender + " says " + payload.utf8()));

      b.join(List.of("127.0.0.1:" + a.address().getPort())).get();
      b.members().forEach(member -> System.out.println(member.name() + " " + member.tags()));

      b.fireEvent("deployed", Bytes.utf8("orders 1.4.2")).get(); // to all members
      b.send("a", Bytes.utf8("hello")).get(); // to one member
    }
    // endregion
  }
}
