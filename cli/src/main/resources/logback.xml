<!-- Level by -Dquorate.log or the environment variable QUORATE_LOG; everything goes to stderr. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="io.quorate.cli.JraftLogFilter"/>
    <target>System.err</target>
    <encoder><pattern>%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{0} %msg%n%ex{short}</pattern></encoder>
  </appender>
  <logger name="io.grpc" level="WARN"/>
  <logger name="io.netty" level="WARN"/>
  <!-- A machine without a network, such as a laptop or a build, is no reason for a warning at each command. -->
  <logger name="io.grpc.netty.shaded.io.netty.util.internal.MacAddressUtil" level="ERROR"/>
  <!-- jraft tells of every failed call to a store that is down; what matters is logged by module raft. -->
  <logger name="com.alipay" level="ERROR"/>
  <root level="${quorate.log:-INFO}"><appender-ref ref="stderr"/></root>
</configuration>
