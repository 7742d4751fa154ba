# One image for every route set; TWINBOX_ROUTES selects what a process runs.
# Build it in the unpacked archive, or in the source folder after mvn package -DskipTests:
#   docker build --pull --build-arg BASE=eclipse-temurin:25-jre-noble@sha256:... -t twinbox .
# BASE is any image with `java`, 25 or newer, on the path. Pin it by digest: tags move.
ARG BASE

# Separate layers, because the libraries change less often than the program.
FROM ${BASE} AS layers
WORKDIR /build
COPY target/twinbox.jar twinbox.jar
RUN ["java", "-Djarmode=tools", "-jar", "twinbox.jar", "extract", "--layers", "--destination", "layers"]

FROM ${BASE}
WORKDIR /opt/twinbox
COPY --from=layers /build/layers/dependencies/ ./
COPY --from=layers /build/layers/spring-boot-loader/ ./
COPY --from=layers /build/layers/snapshot-dependencies/ ./
COPY --from=layers /build/layers/application/ ./
# A class-data sharing (CDS) archive: dispatch is ready after 4.5 instead of 6.5 seconds on two cores. It holds the classes that this run
# loads until it has started, which takes a minute or more if the build emulates another processor. The run needs no database and no Google
# account. Only the JVM that wrote the archive uses it.
RUN java -XX:ArchiveClassesAtExit=twinbox.jsa -Xlog:cds=error -Xlog:cds+dynamic=error -Dtwinbox.routes=dispatch,maintain \
      -Dtwinbox.topic-dir=/tmp -Dtopic.name=training -Dgoogle.cloud.project=training -Dpubsub.emulator.host=127.0.0.1:1 \
      -Dspring.datasource.url=jdbc:postgresql://127.0.0.1:1/none -Dspring.datasource.hikari.initialization-fail-timeout=-1 \
      -Dspring.datasource.hikari.connection-timeout=250 -Dspring.flyway.enabled=false -jar twinbox.jar >/tmp/log 2>&1 & \
    until grep "Started Twinbox" /tmp/log; do kill -0 $! || { cat /tmp/log; exit 1; }; sleep 1; done; \
    sleep 3; kill $!; wait $!; rm /tmp/log; test -s twinbox.jsa

COPY src/main/bin/twinbox bin/
ENV PATH=/opt/twinbox/bin:$PATH

# Any uid works. Twinbox writes to /tmp only, which can be a small emptyDir.
USER 10001:10001
# To change these Java options, set JDK_JAVA_OPTIONS yourself. JAVA_TOOL_OPTIONS can add options, but not override these.
# -XX:-UseBASE64Intrinsics avoids CVE-2026-114938 if the base image lacks the fix.
ENV TWINBOX_TOPIC_DIR=/etc/twinbox/topic \
    JDK_JAVA_OPTIONS="-XX:SharedArchiveFile=/opt/twinbox/twinbox.jsa -Xlog:cds=off -Xlog:aot=off --sun-misc-unsafe-memory-access=allow -XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError -XX:-UsePerfData -XX:-UseBASE64Intrinsics"
EXPOSE 8080 8081
ENTRYPOINT ["java", "-jar", "/opt/twinbox/twinbox.jar"]
