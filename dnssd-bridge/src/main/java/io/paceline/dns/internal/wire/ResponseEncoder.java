package io.paceline.dns.internal.wire;

import io.paceline.dns.internal.records.DnsResponse;
import io.paceline.dns.internal.wire.ResponseBlocks.Block;
import io.paceline.dns.internal.wire.ResponseBlocks.Owner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Encodes a response's records into {@link ResponseBlocks}. Names are compressed where RFC 1035
 * allows, but only on a case-sensitive match. Each instance encodes a single response.
 */
public final class ResponseEncoder {
  private static final int POINTER = 0xc000;
  private static final int FIXED_BYTES = 10;

  /**
   * A target name that later records may use as their owner name, along with the index of the
   * answer it belongs to.
   */
  private record Target(Owner owner, int root) {}

  private final Name questionName;
  private final byte[] question;
  private final boolean[] labelStarts;

  private final WireBuffer out = new WireBuffer(512);
  private final List<Block> blocks = new ArrayList<>();
  private final Map<Name, List<Target>> targets = new HashMap<>();
  private final Map<Integer, List<int[]>> phases = new LinkedHashMap<>();
  private final List<Integer> loose = new ArrayList<>();
  private int serialAt = -1;

  /** The offset of the block that is being written. */
  private int start;

  private ResponseEncoder(Name question) {
    this.questionName = question;
    this.question = question.toWire();
    this.labelStarts = new boolean[this.question.length];
    for (int at = 0; this.question[at] != 0; at += 1 + this.question[at]) {
      labelStarts[at] = true;
    }
  }

  public static ResponseBlocks encode(Name question, DnsResponse response) {
    return new ResponseEncoder(question).encode(response);
  }

  private ResponseBlocks encode(DnsResponse response) {
    response.aliases().forEach(each -> single(each, -1));
    int answers = response.answers().size();
    for (int i = 0; i < answers; i++) {
      single(response.answers().get(i), i);
    }
    response.authority().forEach(each -> single(each, -1));
    List<Record> additional = response.additional();
    for (int from = 0; from < additional.size(); ) {
      int to = endOfSet(additional, from);
      set(additional.subList(from, to), answers);
      from = to;
    }
    List<int[]> inOrder = new ArrayList<>();
    phases.values().forEach(inOrder::addAll);
    return new ResponseBlocks(
        question.length + 4,
        out.toByteArray(),
        blocks,
        response.aliases().size(),
        answers,
        response.authority().size(),
        inOrder.toArray(new int[0][]),
        loose.stream().mapToInt(Integer::intValue).toArray(),
        serialAt);
  }

  /**
   * Finds the end of an RRset. An RRset is never split, because clients would treat a partial set
   * as complete.
   */
  private static int endOfSet(List<Record> records, int from) {
    int to = from + 1;
    while (to < records.size() && records.get(from).sameRRset(records.get(to))) {
      to++;
    }
    return to;
  }

  private void single(Record each, int root) {
    start = out.size();
    writeName(each.getName());
    writeRest(each, root);
    blocks.add(new Block(start, 1, Owner.SPELLED, List.of()));
  }

  /**
   * Encodes a separate copy of the RRset for each record that targets it, because a client's subset
   * may contain only some of those records.
   */
  private void set(List<Record> set, int answers) {
    List<Target> owners = targets.get(set.get(0).getName());
    if (owners == null) {
      block(set, null, answers);
    } else {
      owners.forEach(target -> block(set, target, answers));
    }
  }

  private void block(List<Record> set, @Nullable Target target, int answers) {
    int block = blocks.size();
    start = out.size();
    List<Integer> open = new ArrayList<>(set.size());
    int ownerBytes = 0;
    for (int i = 0; i < set.size(); i++) {
      if (target == null && i == 0) {
        writeName(set.get(i).getName());
        ownerBytes = out.size() - start;
      } else {
        open.add(out.size() - start);
        out.u16(0);
      }
      writeRest(set.get(i), target == null ? -1 : target.root());
    }
    if (target == null) {
      blocks.add(new Block(start, set.size(), new Owner(block, 0, ownerBytes), open));
      loose.add(block);
    } else {
      blocks.add(new Block(start, set.size(), target.owner(), open));
      root(block, set.get(0).getType(), target.root(), answers);
    }
  }

  /**
   * Associates an additional block with its answer. Blocks are grouped into phases by record type,
   * in the order the types first appear.
   */
  private void root(int block, int type, int root, int answers) {
    if (root < 0) {
      loose.add(block);
      return;
    }
    int kind = type == Type.AAAA ? Type.A : type;
    List<int[]> arrays = phases.computeIfAbsent(kind, k -> new ArrayList<>());
    for (int[] array : arrays) {
      if (array[root] < 0) {
        array[root] = block;
        return;
      }
    }
    int[] next = new int[answers];
    Arrays.fill(next, -1);
    next[root] = block;
    arrays.add(next);
  }

  private void writeRest(Record each, int root) {
    out.u16(each.getType()).u16(each.getDClass()).u32((int) each.getTTL());
    int lengthAt = out.reserve(2);
    writeData(each, root);
    out.setU16(lengthAt, out.size() - lengthAt - 2);
  }

  /** Writes record data. Names are only compressed for RFC 1035 types (RFC 3597 section 4). */
  private void writeData(Record each, int root) {
    if (each instanceof PTRRecord pointer) {
      int at = out.size();
      writeName(pointer.getTarget());
      target(pointer.getTarget(), at, root);
    } else if (each instanceof NSRecord server) {
      writeName(server.getTarget());
    } else if (each instanceof CNAMERecord alias) {
      writeName(alias.getTarget());
    } else if (each instanceof SOARecord soa) {
      writeSoa(soa);
    } else if (each instanceof SRVRecord server) {
      int at = out.u16(server.getPriority()).u16(server.getWeight()).u16(server.getPort()).size();
      out.write(server.getTarget().toWire(), 0, server.getTarget().length());
      target(server.getTarget(), at, root);
    } else if (each.getType() == Type.A || each.getType() == Type.AAAA) {
      byte[] address = each.rdataToWireCanonical();
      out.write(address, 0, address.length);
    } else {
      // Avoid the canonical form, which lowercases names.
      byte[] whole = each.toWire(Section.ANSWER);
      int from = each.getName().length() + FIXED_BYTES;
      out.write(whole, from, whole.length - from);
    }
  }

  /**
   * Records the name just written as a target that additional records can point to.
   *
   * <p>As in Consul, a host's addresses are repeated for each SRV answer that targets it. RFC 2181
   * section 5.2 considers such duplicates redundant, but HAProxy assigns each address record to a
   * single server, and would otherwise leave a third instance on the same host without an address.
   */
  private void target(Name name, int at, int root) {
    List<Target> known = targets.computeIfAbsent(name, n -> new ArrayList<>());
    boolean isAnswerRecord = root == blocks.size(); // answer n is block n
    if (known.isEmpty() || isAnswerRecord) {
      known.add(new Target(new Owner(blocks.size(), at - start, out.size() - at), root));
    }
  }

  private void writeSoa(SOARecord soa) {
    writeName(soa.getHost());
    writeName(soa.getAdmin());
    serialAt = out.size();
    out.u32((int) soa.getSerial());
    out.u32((int) soa.getRefresh());
    out.u32((int) soa.getRetry());
    out.u32((int) soa.getExpire());
    out.u32((int) soa.getMinimum());
  }

  @SuppressWarnings("ReferenceEquality") // Name.equals ignores case
  private void writeName(Name name) {
    byte[] wire = name == questionName ? question : name.toWire();
    int at = 0;
    while (wire[at] != 0) {
      int same = question.length - (wire.length - at);
      if (same >= 0 && labelStarts[same] && isSuffix(wire, at, same)) {
        out.write(wire, 0, at);
        out.u16(POINTER | (DnsQuery.HEADER_BYTES + same));
        return;
      }
      at += 1 + wire[at];
    }
    out.write(wire, 0, wire.length);
  }

  private boolean isSuffix(byte[] wire, int at, int same) {
    return Arrays.equals(wire, at, wire.length, question, same, question.length);
  }
}
