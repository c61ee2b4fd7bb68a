package io.paceline.spring;

import io.netty.util.NetUtil;
import io.paceline.catalog.balancer.ServiceHosts;
import io.paceline.common.internal.validation.Names;
import javax.net.ssl.SSLParameters;

/**
 * The name used for SNI and certificate verification when connecting to an instance (decision 7).
 *
 * @param name the host name in the application's original request
 * @param address the instance's host, as it appears in the rewritten URL
 */
record TlsName(String name, String address) {

  /**
   * Returns the name to verify when connecting to {@code host}. A redirect target is verified
   * against its own host name.
   */
  String forPeer(String host) {
    return canonical(host).equals(canonical(address)) ? name : host;
  }

  /**
   * Sets the SNI server name and returns the parameters. By default, the JDK omits SNI if the name
   * has no dot.
   */
  SSLParameters withServerName(SSLParameters parameters, String host) {
    if (forPeer(host).equals(name)) {
      parameters.setServerNames(ServiceHosts.serverNames(name));
    }
    return parameters;
  }

  /** Normalizes a host, because transports format IPv6 addresses differently. */
  private static String canonical(String host) {
    byte[] ip = NetUtil.createByteArrayFromIpAddressString(host);
    return ip == null ? Names.lowerCase(host) : NetUtil.bytesToIpAddress(ip);
  }
}
