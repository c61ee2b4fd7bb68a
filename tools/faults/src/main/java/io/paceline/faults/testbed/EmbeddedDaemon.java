package io.paceline.faults.testbed;

import io.paceline.faults.history.Observer;
import io.paceline.faults.history.Reply;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Starts an {@link EmbeddedMember}, and asks it to call the Java API. */
final class EmbeddedDaemon implements MemberDaemon {
  private final Path jar;
  private final Path keyFile;
  private final Supplier<List<String>> seeds;
  private final List<String> consulServers;
  private final LocalHttp http;

  /**
   * @param jar the agent's, which contains all libraries
   */
  EmbeddedDaemon(
      Machine machine,
      Path jar,
      Path keyFile,
      Supplier<List<String>> seeds,
      List<String> consulServers) {
    this.jar = jar;
    this.keyFile = keyFile;
    this.seeds = seeds;
    this.consulServers = consulServers;
    this.http = new LocalHttp(machine, Map.of());
  }

  @Override
  public List<String> command() {
    Machine machine = http.machine();
    var settings =
        new EmbeddedMember.Settings(
            machine.name(),
            machine.datacenter(),
            http.port(),
            keyFile.toString(),
            seeds.get(),
            consulServers);
    String ownClasses =
        EmbeddedMember.class.getProtectionDomain().getCodeSource().getLocation().getPath();
    return MemberDaemon.java(
        "-Dsun.net.httpserver.nodelay=true",
        "-cp",
        jar + File.pathSeparator + ownClasses,
        EmbeddedMember.class.getName(),
        LocalHttp.JSON.toJson(settings));
  }

  @Override
  public boolean responds() throws IOException {
    return http.put("/ping", "").status() == 200;
  }

  @Override
  public Observer.Api api() {
    return Observer.Api.JAVA;
  }

  @Override
  public Reply find(String service) throws IOException {
    String body = http.put("/lookup", service).ok();
    if (body.isEmpty()) {
      throw new IOException("the member stopped between the head and the body of its response");
    }
    return LocalHttp.JSON.fromJson(body, Reply.class);
  }

  @Override
  public void register(Deployment deployment) throws IOException {
    http.put("/register", deployment).ok();
  }

  @Override
  public void heartbeat(Deployment deployment) throws IOException {
    http.put("/heartbeat", deployment.id()).ok();
  }

  @Override
  public void deregister(Deployment deployment) throws IOException {
    http.put("/deregister", deployment.id()).ok();
  }

  @Override
  public long heapKib() throws IOException {
    return Long.parseLong(http.put("/heap", "").ok());
  }
}
