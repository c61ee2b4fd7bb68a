<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Applies to main and test sources. Split a longer file by topic. -->
<module name="Checker">
  <module name="FileLength">
    <property name="max" value="393"/>
  </module>
</module>
