import com.hazelcast.cluster.InitialMembershipEvent;
import com.hazelcast.cluster.InitialMembershipListener;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.config.Config;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import java.util.Set;
import java.util.stream.Collectors;

/** Runs one Hazelcast member. {@code harness/cluster.py} describes the arguments and the output. */
public record HazelcastMember(String name) implements InitialMembershipListener {
  public static void main(String[] args) {
    Config config = new Config();
    config.setProperty("hazelcast.heartbeat.interval.seconds", "1");
    config.setProperty("hazelcast.max.no.heartbeat.seconds", "5");
    // These three settings only shorten the setup between measurements.
    config.setProperty("hazelcast.wait.seconds.before.join", "0");
    config.setProperty("hazelcast.merge.first.run.delay.seconds", "30");
    config.setProperty("hazelcast.merge.next.run.delay.seconds", "30");
    config.setProperty("hazelcast.phone.home.enabled", "false");
    NetworkConfig network = config.getNetworkConfig();
    network.setPort(Integer.parseInt(args[2].split(":")[1])).setPortAutoIncrement(false);
    network.getInterfaces().setEnabled(true).addInterface(args[0]);
    network.getJoin().getTcpIpConfig().setEnabled(true).addMember(args[1]);
    Hazelcast.newHazelcastInstance(config)
        .getCluster()
        .addMembershipListener(new HazelcastMember(args[2]));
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

  private void print(Set<Member> members) {
    System.out.println(
        members.stream()
            .map(member -> member.getAddress().getHost() + ":" + member.getAddress().getPort())
            .collect(Collectors.joining(" ", "view " + name + " ", "")));
  }
}
