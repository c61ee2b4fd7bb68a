package io.paceline.benchmarks.calls;

import static io.paceline.benchmarks.calls.ProcessGroup.java;

import io.paceline.benchmarks.calls.ObservedMember.PrintedView;
import io.paceline.benchmarks.calls.apps.PlainWebServer;
import io.paceline.benchmarks.calls.apps.ViewPrinter;
import io.paceline.testing.Ports;
import java.io.File;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Runs the crash trial on Paceline. It queries two agents over DNS and HTTP, and one embedded
 * member through the Java API and DNS. Victims run without DNS, which would add 25% to their
 * startup time.
 */
final class PacelineCrashes implements CrashTrial.Subject {
  enum Victim {
    EMBEDDED_MEMBER,
    APPLICATION_BEHIND_AGENT
  }

  private static final int DNS_PAYLOAD_BYTES = 4096;

  private final ProcessGroup group;
  private final Path jar;
  private final Victim victim;
  private final String classPath;
  private final Path archive;
  private final List<TrialAgent> agents = new ArrayList<>();

  PacelineCrashes(ProcessGroup group, Path jar, Victim victim) throws IOException {
    this.group = group;
    this.jar = jar;
    this.victim = victim;
    classPath = jar + File.pathSeparator + packApplications();
    archive = group.file("classes.jsa");
  }

  /**
   * Packs the applications into a jar, because class data sharing only archives classes from jars.
   */
  private Path packApplications() throws IOException {
    Path classes = Installation.applications();
    Path packed = group.file("applications.jar");
    String[] arguments = {"-cf", packed.toString(), "-C", classes.toString(), "."};
    if (ToolProvider.findFirst("jar").orElseThrow().run(System.err, System.err, arguments) != 0) {
      throw new IOException("could not pack " + classes);
    }
    return packed;
  }

  @Override
  public List<ObservedMember> startSurvivors() throws Exception {
    List<ObservedMember> survivors = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      TrialAgent agent = TrialAgent.start(group, jar, agents);
      agents.add(agent);
      agent.awaitHttp();
      agent.register(agent.gossipPort());
      survivors.add(
          new ObservedMember(
              agent.process(),
              agent.gossipPort(),
              List.of(() -> resolve(agent.dnsPort()), () -> agent.http().passing("web"))));
    }
    if (victim == Victim.EMBEDDED_MEMBER) {
      archiveClasses();
    }
    survivors.add(startEmbedded(Ports.free(), archived(), List.of(Ports.free())));
    return survivors;
  }

  /**
   * A class data archive halves the CPU time of each victim's start. It is recorded from a member
   * that sees a crash.
   */
  private void archiveClasses() throws Exception {
    ObservedMember member =
        startEmbedded(Ports.free(), "-XX:ArchiveClassesAtExit=" + archive, List.of());
    ObservedMember peer = startEmbedded(Ports.free(), archived(), List.of());
    Callable<Set<Integer>> view = member.views().get(0);
    member.process().await("its peer", () -> view.call().contains(peer.port()));
    peer.process().kill();
    member.process().await("the peer's removal", () -> !view.call().contains(peer.port()));
    member.process().terminate();
    member.process().awaitExit();
  }

  /**
   * Returns the JVM option for the class data archive. The JVM ignores it if the file is missing.
   */
  private String archived() {
    return "-XX:SharedArchiveFile=" + archive;
  }

  @Override
  public List<ObservedMember> startVictims(List<Integer> ports) throws Exception {
    List<ObservedMember> victims = new ArrayList<>();
    for (int port : ports) {
      victims.add(
          switch (victim) {
            case EMBEDDED_MEMBER -> startEmbedded(port, archived(), List.of());
            case APPLICATION_BEHIND_AGENT -> startApplication(port);
          });
    }
    for (ObservedMember started : victims) {
      started.process().awaitOutput(ProcessGroup.READY);
      if (victim == Victim.APPLICATION_BEHIND_AGENT) {
        agents.get(started.port() % agents.size()).registerWithCheck(started.port());
      }
    }
    return victims;
  }

  private ObservedMember startEmbedded(int port, String option, List<Integer> dnsPorts)
      throws IOException {
    String seed = agents.get(0).address();
    PrintedView printed = new PrintedView();
    List<Callable<Set<Integer>>> views = new ArrayList<>(List.of(printed));
    dnsPorts.forEach(dns -> views.add(() -> resolve(dns)));
    List<String> command =
        java(option, "-cp", classPath, ViewPrinter.class.getName(), port, seed, dnsPorts);
    return new ObservedMember(group.start("member-" + port, command, printed), port, views);
  }

  private ObservedMember startApplication(int port) throws IOException {
    List<String> command = java("-cp", classPath, PlainWebServer.class.getName(), port);
    return new ObservedMember(group.start("web-" + port, command), port, List.of());
  }

  private static Set<Integer> resolve(int dnsPort) throws IOException {
    Name name = Name.fromString("_web._tcp.service.consul.");
    Message query = Message.newQuery(Record.newRecord(name, Type.SRV, DClass.IN));
    query.addRecord(new OPTRecord(DNS_PAYLOAD_BYTES, 0, 0), Section.ADDITIONAL);
    byte[] wire = query.toWire();
    var response = new DatagramPacket(new byte[DNS_PAYLOAD_BYTES], DNS_PAYLOAD_BYTES);
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.setSoTimeout(5_000);
      socket.connect(InetAddress.getLoopbackAddress(), dnsPort);
      socket.send(new DatagramPacket(wire, wire.length));
      socket.receive(response);
    }
    return new Message(Arrays.copyOf(response.getData(), response.getLength()))
        .getSection(Section.ANSWER).stream()
            .map(record -> ((SRVRecord) record).getPort())
            .collect(Collectors.toSet());
  }
}
