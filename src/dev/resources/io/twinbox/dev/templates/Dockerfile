# Twinbox's image with this project. Build it in the project's folder: docker build -f %DEPLOY%/Dockerfile .
ARG TWINBOX=twinbox:0.13.0
FROM ${TWINBOX}
# lib may not exist, and COPY needs at least one file.
COPY --chown=10001 %DEPLOY%/Dockerfile li[b]/*.jar /etc/twinbox/project/lib/
COPY --chown=10001 topics /etc/twinbox/project/topics
CMD ["serve", "/etc/twinbox/project"]
