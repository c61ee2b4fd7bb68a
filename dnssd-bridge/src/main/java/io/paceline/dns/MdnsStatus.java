package io.paceline.dns;

import com.google.auto.value.AutoValue;
import io.paceline.dns.mdns.Importer;
import io.paceline.dns.mdns.Publisher;
import java.util.List;
import java.util.Optional;

/** The status of an {@link MdnsBridge}. Immutable. */
@AutoValue
public abstract class MdnsStatus {

  MdnsStatus() {}

  static MdnsStatus of(Publisher publisher, Importer.Status imports) {
    return new AutoValue_MdnsStatus(
        publisher.hostName(),
        publisher.published(),
        publisher.rejected(),
        imports.imported(),
        imports.dropped(),
        imports.restarts());
  }

  /** This host's name on the link; empty until probing has succeeded. */
  public abstract Optional<String> hostName();

  /** Instance names on the link, after conflict resolution. */
  public abstract List<String> published();

  /** IDs of instances that cannot be published; the log has the reasons. */
  public abstract List<String> rejected();

  /** IDs of instances that this node has imported into the catalog. */
  public abstract List<String> imported();

  /** The number of instances that were not imported because there are too many. */
  public abstract long dropped();

  /** How often the browser was restarted. */
  public abstract long restarts();
}
