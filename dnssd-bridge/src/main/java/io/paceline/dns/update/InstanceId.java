package io.paceline.dns.update;

import io.paceline.common.validation.Names;
import io.paceline.dns.records.InstanceName;
import io.paceline.dns.records.Labels;
import io.paceline.dns.records.ServiceType;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Record;

/**
 * A service instance name without its domain (RFC 6763 section 4.1): {@code web-1._web._tcp}.
 *
 * @param label the Instance part
 */
record InstanceId(String label, ServiceType type) {

  /** Parses an instance name in the domain, or returns null if it is not valid. */
  static @Nullable InstanceId parse(Name name, Name domain) {
    ServiceType type = name.labels() == domain.labels() + 3 ? typeOf(name, domain) : null;
    if (type == null) {
      return null;
    }
    var id = new InstanceId(Labels.before(name, domain).get(0), type);
    boolean utf8 = name.equals(id.in(domain));
    return utf8 && InstanceName.isLegal(id.label) ? id : null;
  }

  /** The instance that a record belongs to or points at; null if there is none. */
  static @Nullable InstanceId of(Record record, Name domain) {
    return parse(record instanceof PTRRecord ptr ? ptr.getTarget() : record.getName(), domain);
  }

  /** The service type that a name is, or is below; null if there is none. */
  static @Nullable ServiceType typeOf(Name name, Name domain) {
    List<String> labels = name.subdomain(domain) ? Labels.before(name, domain) : List.of();
    int size = labels.size();
    ServiceType type =
        size < 2 ? null : ServiceType.parse(labels.get(size - 2), labels.get(size - 1));
    return type != null
            && ServiceType.UPDATABLE.matcher(type.service()).matches()
            && !Names.equal(type.service(), "dns-sd")
        ? type
        : null;
  }

  /** The id in the registry. It is in lower case, because DNS ignores case. */
  String text() {
    return Names.lowerCase(label + "._" + type.service() + "._" + type.transport().label());
  }

  /** The name in a domain; null if it would be too long. */
  @Nullable Name in(Name domain) {
    return Labels.prepend(label, type.in(domain));
  }
}
