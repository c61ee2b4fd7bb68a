package io.paceline.faults.testbed;

import io.paceline.testing.Secrets;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** A datacenter's members and their gossip key. Only one fault at a time may rotate the key. */
public final class GossipPool {
  private final String datacenter;
  private final Path keyFile;
  private final List<MemberHost> members = new ArrayList<>();
  private volatile String key = newKey();

  GossipPool(String datacenter, Path directory) throws IOException {
    this.datacenter = datacenter;
    this.keyFile = Secrets.write(directory.resolve(datacenter + ".key"), key);
  }

  private static String newKey() {
    byte[] bytes = new byte[32];
    new SecureRandom().nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  void add(MemberHost member) {
    members.add(member);
  }

  public String datacenter() {
    return datacenter;
  }

  Path keyFile() {
    return keyFile;
  }

  public List<MemberHost> members() {
    return List.copyOf(members);
  }

  public MemberHost member(MemberHost.Role role) {
    return members.stream().filter(member -> member.role() == role).findFirst().orElseThrow();
  }

  /** Returns the members that run as agents. */
  List<MemberHost> agents() {
    return members.stream().filter(member -> member.role() != MemberHost.Role.EMBEDDED).toList();
  }

  /**
   * Rotates the key as described in docs/guide/security.md. The key file is not updated, so a
   * restarted member must load the new key from its data directory.
   */
  public void rotateKey() throws IOException {
    String old = key;
    key = newKey();
    onAllMembers("POST", key);
    onAllMembers("PUT", key);
    onAllMembers("DELETE", old);
  }

  /**
   * Runs a keyring operation until it succeeds with all members alive, because the operation skips
   * members that are not alive.
   */
  private void onAllMembers(String method, String roundKey) throws IOException {
    AgentDaemon agent = (AgentDaemon) member(MemberHost.Role.SEED).daemon();
    Retry.until(
        "all members of " + datacenter + " accept " + method + " of a key",
        () -> {
          if (!agent.seesAllAlive(members.size())) {
            return false;
          }
          agent.keyring(method, roundKey);
          return agent.seesAllAlive(members.size());
        });
  }
}
