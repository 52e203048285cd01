#!/bin/sh
# Generates the code of the API into v1/, and builds both programs into bin/.
# usage: sh build.sh DIRECTORY   (the directory that contains conclave/v1/*.proto)
set -e
GOBIN=$PWD/bin go install -mod=mod tool
PATH=$PWD/bin:$PATH protoc -I "$1" --go_out=module=conclave:. --go-grpc_out=module=conclave:. "$1"/conclave/v1/*.proto
go build -mod=mod -o bin ./producer ./consumer
