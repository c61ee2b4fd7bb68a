package io.paceline.benchmarks.calls.rivals;

import com.hazelcast.cluster.InitialMembershipEvent;
import com.hazelcast.cluster.InitialMembershipListener;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.config.Config;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import java.util.Set;
import java.util.stream.Collectors;

/** A Hazelcast member with the default failure detection. It prints the ports of each view. */
public final class HazelcastMember implements InitialMembershipListener {
  /** Starts the member. The arguments are its own port and the first member's port. */
  public static void main(String[] args) {
    Config config = new Config();
    config.setProperty("hazelcast.phone.home.enabled", "false");
    config.setProperty("hazelcast.socket.bind.any", "false");
    NetworkConfig network = config.getNetworkConfig();
    network.setPort(Integer.parseInt(args[0])).setPortAutoIncrement(false);
    network.getInterfaces().setEnabled(true).addInterface("127.0.0.1");
    network.getJoin().getTcpIpConfig().setEnabled(true).addMember("127.0.0.1:" + args[1]);
    Hazelcast.newHazelcastInstance(config)
        .getCluster()
        .addMembershipListener(new HazelcastMember());
  }

  @Override
  public void init(InitialMembershipEvent event) {
    print(event.getMembers());
  }

  @Override
  public void memberAdded(MembershipEvent event) {
    print(event.getMembers());
  }

  @Override
  public void memberRemoved(MembershipEvent event) {
    print(event.getMembers());
  }

  private static void print(Set<Member> members) {
    System.out.println(
        members.stream()
            .map(member -> Integer.toString(member.getAddress().getPort()))
            .collect(Collectors.joining(" ", "view ", "")));
  }
}
