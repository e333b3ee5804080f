<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>quorate-tests</artifactId>
  <name>Quorate tests</name>
  <description>Tests of whole clusters, in one JVM and as processes, and checks of the whole repository.</description>

  <properties>
    <!-- "mvn test" runs this cluster, which routes, splits and takes a store in. -->
    <first.cluster.test>**/ElasticIT.java</first.cluster.test>
    <!-- "mvn verify" adds these: the SDK, YCSB and etcd's API. The profile cluster-tests runs all others but the long ones. -->
    <smoke.tests>**/SdkGuideIT.java,**/YcsbRunIT.java,**/EtcdApiIT.java</smoke.tests>
    <!-- Soaks, and other tests that start or kill many processes. build/release-check runs them. -->
    <long.tests>**/OperatorSoakIT.java,**/BoundsIT.java,**/StateMemoryIT.java,**/CrashedStoresIT.java,**/RecoveryIT.java,**/PdFailoverIT.java,**/PdKillsIT.java,**/EtcdAccessIT.java</long.tests>
    <!-- Cluster tests wait more than they compute. -->
    <test.threads>3</test.threads>
    <test.heap>2g</test.heap>
    <cli.target>${maven.multiModuleProjectDirectory}/cli/target</cli.target>
    <!-- The launcher's class path for servers. The JVM accepts class data only if its class path begins with this one. -->
    <server.class.path>${cli.target}/quorate-cli-${project.version}.jar${path.separator}${cli.target}/lib/*</server.class.path>
    <!-- The processes that tests start have the launcher's class path, without the libraries of tests. -->
    <process.class.path>${server.class.path}${path.separator}${cli.target}/lib/tools/*</process.class.path>
    <!-- Written in the profile cluster-tests. Processes start without it if it is missing. -->
    <process.class.data>${project.build.directory}/classes.jsa</process.class.data>
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- jetcd's Vert.x takes netty 4.2 throughout. -->
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${jetcd.netty.version}</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-bench</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-lab</artifactId><scope>test</scope></dependency>
    <!-- Tests unpack its archive. -->
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-distribution</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
    <!-- Tests build applications with the shaded jars, which must not be on their own class path. -->
    <dependency>
      <groupId>io.quorate</groupId><artifactId>quorate-embedded-shaded</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-raft</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-region</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-datamove</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-cli</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.gaul</groupId><artifactId>s3proxy</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.microsoft.playwright</groupId><artifactId>playwright</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><version>0.0.21</version><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- There is nothing but tests here. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <configuration><includes combine.children="append"><include>${first.cluster.test}</include></includes></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <includes combine.children="append"><include>${smoke.tests}</include></includes>
          <!-- The same order on every file system. -->
          <runOrder>alphabetical</runOrder>
          <systemPropertyVariables>
            <maven.home>${maven.home}</maven.home>
            <quorate.process.attached>true</quorate.process.attached>
            <quorate.process.classes>${process.class.data}</quorate.process.classes>
            <quorate.process.options>${short.lived.jvm.options} -XX:SharedArchiveFile=${process.class.data} -Xlog:cds*=off --class-path=${process.class.path} -Dquorate.native.directory=${cli.target}/native -Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled</quorate.process.options>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>slowest-tests</id><phase>post-integration-test</phase><goals><goal>java</goal></goals>
            <configuration>
              <mainClass>io.quorate.repository.SlowestTests</mainClass>
              <classpathScope>test</classpathScope>
              <arguments>
                <argument>${maven.multiModuleProjectDirectory}</argument>
                <argument>${maven.build.timestamp}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>cluster-tests</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
            <configuration><excludes><exclude>${first.cluster.test}</exclude><exclude>${smoke.tests}</exclude><exclude>${long.tests}</exclude></excludes></configuration>
          </plugin>
          <plugin>
            <!-- The class data that the launcher creates for users. Without it, a restarted server can miss a test's deadline. -->
            <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>class-data</id><phase>pre-integration-test</phase><goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <commandlineArgs>${short.lived.jvm.options} ${jvm.native.access} -Xmx1g "-XX:ArchiveClassesAtExit=${process.class.data}" -Xlog:disable "--class-path=${server.class.path}" io.quorate.cli.Quorate rehearse --seconds 1</commandlineArgs>
                  <timeout>300000</timeout>
                  <!-- 1: a request has failed. RehearsalIT checks that. -->
                  <successCodes><successCode>0</successCode><successCode>1</successCode></successCodes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
