# Stand-ins for the official images. Each stage has the name of the image that it replaces, and only
# what compose.yaml uses of it. official_images.py adds the other files of the build context.

FROM localhost/minimal-debian AS debian
COPY settings /

FROM debian AS python
COPY python /opt/python
RUN ln -s /opt/python/bin/python3 /usr/local/bin/python3

FROM localhost/minimal-debian AS mysql
COPY mysql /opt/mysql
COPY start-mysql mysqladmin /usr/local/bin/
RUN useradd --system mysql && install -d -o mysql /var/lib/mysql
ENTRYPOINT ["start-mysql"]

FROM localhost/minimal-debian AS caddy
COPY caddy nc /usr/local/bin/
ENV XDG_CONFIG_HOME=/config XDG_DATA_HOME=/data
